/** What the routes may ask of the gateway. */
package io.ringrift.agent.gateway.api;
