/** Messages between agents: their JSON form and their transport over HTTP. */
package io.ringrift.agent.peers;
