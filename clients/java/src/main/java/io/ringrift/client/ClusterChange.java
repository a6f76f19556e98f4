package io.ringrift.client;

/** An element of {@link RingRift#changes}: a new {@link Leader}, or a {@link Member} in a new state. */
public sealed interface ClusterChange permits Leader, Member {}
