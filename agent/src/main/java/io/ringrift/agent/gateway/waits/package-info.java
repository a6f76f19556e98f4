/** The long polls at the leader, indexed by what they wait for, so that an entry costs only what it affects. Pure. */
package io.ringrift.agent.gateway.waits;
