/** Asks the leader's agent for the moves that the planner decides. */
package io.ringrift.operator.leader.io;
