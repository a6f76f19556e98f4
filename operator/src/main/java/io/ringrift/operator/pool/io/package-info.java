/** Watches pools and their pods, polls their queues, and carries out what the scaler decides. */
package io.ringrift.operator.pool.io;
