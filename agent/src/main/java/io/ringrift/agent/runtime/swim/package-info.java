/** The event loop, UDP socket and TCP requests that run SWIM. */
package io.ringrift.agent.runtime.swim;
