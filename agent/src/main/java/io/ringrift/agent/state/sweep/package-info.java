/** The records of sweeps, the counts of their items, and each sweep's share of the state. */
package io.ringrift.agent.state.sweep;
