/** Rewrites a budget as soon as an unready pod that the majority needs begins to leave. */
package io.ringrift.operator.budget.io;
