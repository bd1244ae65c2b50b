/**
 * The source for Spark's Structured Streaming. Only Spark loads these classes. They use none of
 * Scala's collections, so they work with Spark 3.5 and 4, and with Scala 2.12 and 2.13.
 */
@NullMarked
package io.oncefs.hadoop.spark;

import org.jspecify.annotations.NullMarked;
