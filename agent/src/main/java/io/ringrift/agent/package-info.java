/**
 * The agent, a sidecar that knows who is alive and who leads, and that keeps the replicated state. {@link
 * io.ringrift.agent.Agent} puts its parts together. Each feature has a package; what touches the world lies in the
 * feature's {@code io} package.
 */
package io.ringrift.agent;
