/** Watches Kubernetes' nodes, for all clusters and pools together. */
package io.ringrift.operator.node.io;
