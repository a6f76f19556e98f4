/** The REST API: its server, and the routes of the agent, of SWIM and of Raft. {@code openapi.json} describes them. */
package io.ringrift.agent.api;
