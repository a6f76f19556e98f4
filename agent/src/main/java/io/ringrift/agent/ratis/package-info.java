/**
 * Runs this node's Raft peer with Apache Ratis: supervision, group commit and the state machine. Only this package and
 * those below it know Ratis.
 */
package io.ringrift.agent.ratis;
