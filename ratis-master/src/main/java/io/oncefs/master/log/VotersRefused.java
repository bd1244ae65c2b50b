package io.oncefs.master.log;

/**
 * That change of the voters is never made, so asking again does not help; they are as they were.
 */
public final class VotersRefused extends LogException {
  private static final long serialVersionUID = 1L;

  public VotersRefused(String why) {
    super(why, null);
  }
}
