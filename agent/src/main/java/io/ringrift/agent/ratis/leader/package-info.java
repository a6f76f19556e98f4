/** Records what a leader hears from its followers, which its lease depends on. */
package io.ringrift.agent.ratis.leader;
