/** Checks volume claims, and applies a corrected {@code spec.storage}. */
package io.ringrift.operator.storage.io;
