/** Talks to the agents: polls their status, follows their events, and pushes their configuration. */
package io.ringrift.operator.agents;
