/** The Bully election, with promises and leases. Pure. */
package io.ringrift.agent.election.bully;
