/**
 * Access to the API server that every feature shares: server-side apply, evictions, slow and refused requests,
 * informer stores.
 */
package io.ringrift.operator.kube;
