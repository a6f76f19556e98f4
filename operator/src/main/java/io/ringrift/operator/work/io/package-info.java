/** Polls work queues, keeps the operator's cordons, and reports interrupted work. */
package io.ringrift.operator.work.io;
