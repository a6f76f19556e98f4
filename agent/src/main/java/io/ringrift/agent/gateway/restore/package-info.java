/** Puts an uploaded backup into the log, and keeps clients away from a new state that waits for one. */
package io.ringrift.agent.gateway.restore;
