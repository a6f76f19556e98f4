/** Limits how fast a member of a large cluster opens connections to its peers. Pure. */
package io.ringrift.agent.membership.pacing;
