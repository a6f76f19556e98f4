/** Answers linearizable reads at the leader, without the log. */
package io.ringrift.agent.gateway.reads;
