/** The PodDisruptionBudget that keeps evictions from taking the majority. Pure. */
package io.ringrift.operator.budget;
