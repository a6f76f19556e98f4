/**
 * Treats a queue that is off as suspended, not empty. {@code SuspensionPlanner} records what waits in the status,
 * {@code StateCopies} says which pods the state needs, and {@code SuspendedQueue} tells rolls and pools who is busy. Pure.
 */
package io.ringrift.operator.suspension;
