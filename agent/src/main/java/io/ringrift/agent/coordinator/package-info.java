/**
 * Decides which protocol counts for membership and leadership, falls back between them, and publishes the agent's
 * view. Pure.
 */
package io.ringrift.agent.coordinator;
