package io.ringrift.client;

import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Reads a {@link PeerFollower}, and ends it with its reader. A peer that reads no lists would leave its share undone. */
final class PeerStream extends Spliterators.AbstractSpliterator<List<Peer>> {
    private static final Cleaner ABANDONED = Cleaner.create();

    private final PeerFollower follower;

    private PeerStream(PeerFollower follower) {
        super(Long.MAX_VALUE, ORDERED | NONNULL);
        this.follower = follower;
    }

    static Stream<List<Peer>> of(PeerFollower follower) {
        PeerStream lists = new PeerStream(follower);
        return StreamSupport.stream(lists, false).onClose(ABANDONED.register(lists, follower::close)::clean);
    }

    @Override
    public boolean tryAdvance(Consumer<? super List<Peer>> action) {
        try {
            Optional<List<Peer>> peers = follower.next();
            peers.ifPresent(action);
            return peers.isPresent();
        } catch (Throwable failure) {
            follower.close();
            throw failure;
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    /** A parallel stream would otherwise wait for a whole batch of lists. */
    @Override
    public Spliterator<List<Peer>> trySplit() {
        return null;
    }
}
