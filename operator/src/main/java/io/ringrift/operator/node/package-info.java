/** What the state of Kubernetes' nodes means for the pods on them: drains, notices of termination, silence. Pure. */
package io.ringrift.operator.node;
