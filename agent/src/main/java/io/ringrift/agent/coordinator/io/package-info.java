/** The coordinator's log lines and metrics, and its interface to the Raft peer. */
package io.ringrift.agent.coordinator.io;
