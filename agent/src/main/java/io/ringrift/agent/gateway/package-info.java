/**
 * Brings a request on the replicated state to the leader, retries it while the leader changes, and serves long polls.
 */
package io.ringrift.agent.gateway;
