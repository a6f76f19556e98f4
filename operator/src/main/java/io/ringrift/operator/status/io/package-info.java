/** Records statuses, and remembers what deleted clusters leave to their successors. */
package io.ringrift.operator.status.io;
