/**
 * The Java client of RingRift. Start at {@link io.ringrift.client.RingRift}, which leads to keys, the work queue,
 * workers, cordons and locks. The implementation shares this package, so that none of it has to be public.
 */
package io.ringrift.client;
