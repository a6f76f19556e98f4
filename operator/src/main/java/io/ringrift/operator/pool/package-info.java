/** Pools of workers: how many pods they need, which ones may go, what those pods are, and the status. Pure. */
package io.ringrift.operator.pool;
