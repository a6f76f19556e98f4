/** The agent in a workload that somebody else owns ({@code spec.workloadRef}). Pure. */
package io.ringrift.operator.injection;
