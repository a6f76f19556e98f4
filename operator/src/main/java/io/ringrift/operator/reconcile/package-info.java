/**
 * The reconcile loop. {@code Reconciliation} lists its steps: {@code ClusterObserver} observes, {@code Plan} decides,
 * {@code PlanRecorder} records, {@code ClusterActor} acts and {@code StatusReporter} reports.
 * All of them use the {@code AcceptedSpec}. {@code RingRiftClusterReconciler} connects all this to the operator SDK.
 */
package io.ringrift.operator.reconcile;
