/** Keeps work safe while agents go and come, and shows the queue in the metrics. */
package io.ringrift.agent.gateway.queue;
