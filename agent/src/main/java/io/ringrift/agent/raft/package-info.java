/**
 * The values by which the coordinator and a Raft peer talk: peer ids, orders and reports. Pure; {@code ratis} runs the
 * protocol.
 */
package io.ringrift.agent.raft;
