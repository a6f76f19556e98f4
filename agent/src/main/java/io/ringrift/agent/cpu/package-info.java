/** Decides if the agent's CPU limit slows it down, and by how much. Pure. */
package io.ringrift.agent.cpu;
