/** Holds clients back until a new state has been restored. */
package io.ringrift.agent.gateway.restore;
