/** The replicated state machine, with its snapshots and backups. It gets the time with each log entry. Pure. */
package io.ringrift.agent.state;
