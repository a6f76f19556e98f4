/** Server-sent events, {@code GET /events}. */
package io.ringrift.agent.api.events;
