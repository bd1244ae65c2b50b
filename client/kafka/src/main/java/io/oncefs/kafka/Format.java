package io.oncefs.kafka;

import java.util.Locale;

/** The values of the {@code format} setting. */
enum Format {
  JSON(".jsonl"),
  ENVELOPE(".envelope.jsonl"),
  RAW(".log"),
  LENGTH_PREFIXED(".bin");

  private final String extension;

  Format(String extension) {
    this.extension = extension;
  }

  String extension() {
    return extension;
  }

  String setting() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
