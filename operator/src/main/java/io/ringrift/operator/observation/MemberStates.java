package io.ringrift.operator.observation;

import java.util.Set;

/**
 * What one agent believes of the members of pools. A pod that is in none of the sets has not joined yet, or is forgotten.
 *
 * @param living those that are alive or only suspected
 * @param seesMajority whether most members outside of pools are alive; if not, this agent may be the one that is cut off
 */
public record MemberStates(Set<String> living, Set<String> failed, Set<String> left, boolean seesMajority) {}
