/** Holds the followers' requests, and tells the other members whether this pod is a peer. */
package io.ringrift.agent.presence.io;
