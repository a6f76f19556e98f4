/** Decides when leadership moves away from a pod whose workload is down ({@code spec.consensus.leaderNeeds}). */
package io.ringrift.operator.leader;
