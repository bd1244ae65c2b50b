package io.oncefs.master.model;

/**
 * Stores where the image of a chunk is, or where it is being uploaded.
 *
 * @param bytes the size of the object; 0 during the upload
 * @param damaged whether the last check found the object damaged or missing
 */
public record ImageRow(String tier, long attempt, long bytes, boolean damaged) {}
