/** The reconcile loop: observe, decide, record, act, report. */
package io.ringrift.operator.reconcile;
