/** Reads the CPU limit and the throttling of the agent's control group. */
package io.ringrift.agent.cpu.io;
