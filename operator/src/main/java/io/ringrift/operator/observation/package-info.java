/** What pods and agents report, folded into one {@link io.ringrift.operator.observation.ClusterObservation}. Pure. */
package io.ringrift.operator.observation;
