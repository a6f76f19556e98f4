/** The Secrets of a cluster: credential, gossip keys and certificates. Pure. */
package io.ringrift.operator.secrets;
