/** Polls work queues, keeps the operator's cordons, and patches the annotations that protect busy pods. */
package io.ringrift.operator.work.io;
