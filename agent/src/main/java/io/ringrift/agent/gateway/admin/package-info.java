/** Raft's administrative operations, such as backup and restore, from any agent. */
package io.ringrift.agent.gateway.admin;
