/** Rehearses a rollback or a failover on request, and measures it. Start at {@code DrillPlanner}. Pure. */
package io.ringrift.operator.drill;
