/** The agent's view as JSON, for {@code /status} and the other read routes. */
package io.ringrift.agent.api.status;
