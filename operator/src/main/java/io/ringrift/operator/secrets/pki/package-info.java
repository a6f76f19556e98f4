/** The cluster's own CA, its certificates, and random keys. */
package io.ringrift.operator.secrets.pki;
