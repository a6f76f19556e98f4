/** Partial failures that the cluster works around, and that people must still repair. */
package io.ringrift.agent.faults;
