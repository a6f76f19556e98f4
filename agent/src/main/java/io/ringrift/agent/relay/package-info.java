/** Decides when requests to another agent go through a third one, because the direct link is broken. */
package io.ringrift.agent.relay;
