/**
 * The Java client of RingRift. Start at {@link io.ringrift.client.RingRift}, which leads to leadership, members,
 * locks, keys, the work queue, workers and cordons. The implementation shares this package, so that none of it has to
 * be public.
 */
package io.ringrift.client;
