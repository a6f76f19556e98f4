/**
 * Keeps rolls, scale-ins and node autoscalers from costing work items. {@code DrainPlanner} decides which pods are
 * cordoned and when they may go, and {@code WorkProtection} which pods carry the autoscalers' annotations. The package
 * {@code io} keeps the cordons at the agents and patches the pods.
 */
package io.ringrift.operator.work;
