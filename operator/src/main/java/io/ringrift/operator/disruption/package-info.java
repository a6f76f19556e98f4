/**
 * Decides every disruption of a cluster's members. Start at {@code DisruptionPlanner}: {@code PodDemand} says why a pod
 * should go, and {@code podupdate.PodHolds} why it must stay. Pure.
 */
package io.ringrift.operator.disruption;
