/** Whether the pods of a changed StatefulSet fit their quotas. Pure. */
package io.ringrift.operator.admission;
