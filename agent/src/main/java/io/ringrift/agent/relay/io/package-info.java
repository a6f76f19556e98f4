/** Sends requests through a relay, and relays those of other agents. */
package io.ringrift.agent.relay.io;
