package io.oncefs.ops.cli.command;

import com.fasterxml.jackson.databind.SequenceWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;

/** A list printed as JSON element by element. */
final class JsonList {
  private final PrintWriter out;
  private final SequenceWriter elements;

  JsonList(PrintWriter out) {
    this.out = out;
    this.elements = Json.list(out);
  }

  void add(Object element) {
    try {
      elements.write(element);
    } catch (IOException unwritable) {
      throw new UncheckedIOException(unwritable);
    }
  }

  void end() {
    try {
      elements.close();
    } catch (IOException unwritable) {
      throw new UncheckedIOException(unwritable);
    }
    out.println();
  }
}
