/** Finds a new leader by asking the voters, for members that are far from it. */
package io.ringrift.agent.gateway.leader;
