/** Applies a {@code DisruptionPlan}. */
package io.ringrift.operator.disruption.io;
