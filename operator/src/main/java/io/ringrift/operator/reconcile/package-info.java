/**
 * The reconcile loop. {@code Reconciliation} lists its steps: {@code ClusterObserver} observes, {@code Plan} decides,
 * {@code PlanRecorder} records, {@code ClusterActor} acts and {@code StatusReporter} reports. {@code Upkeep} runs
 * instead while the spec is refused. {@code RingRiftClusterReconciler} connects all this to the operator SDK.
 */
package io.ringrift.operator.reconcile;
