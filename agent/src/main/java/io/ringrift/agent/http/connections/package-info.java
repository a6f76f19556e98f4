/** Listeners, and the limits and timeouts of HTTP connections. */
package io.ringrift.agent.http.connections;
