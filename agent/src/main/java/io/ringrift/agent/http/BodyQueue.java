package io.ringrift.agent.http;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;

/**
 * Admits bodies in the order of their arrival, while those that were admitted take less than a limit. So they exceed it
 * by one body at most. Pure; not thread-safe.
 */
final class BodyQueue {
    /** While others wait, a body must arrive at this rate, or one stalled sender would keep them all out. */
    private static final long MIN_BYTES_PER_SECOND = 32 << 10;

    private static final Duration TIME_TO_BEGIN = Duration.ofSeconds(2);

    private final long limitBytes;
    private final int maxWaiting;
    private final Duration maxWait;
    private final LinkedHashSet<Ticket> waiting = new LinkedHashSet<>();
    private final LinkedHashSet<Ticket> admitted = new LinkedHashSet<>();
    private long admittedBytes;
    private boolean isAdmitting;

    /** A body on its way in. */
    interface Sender {
        void admit();

        /** The body has waited for too long, or arrives too slowly. It has left the queue. */
        void refuse();

        /** How much has arrived; {@link Long#MAX_VALUE} if all of it has. */
        long receivedBytes();
    }

    /** A place in the queue. */
    static final class Ticket {
        private final Sender sender;
        private final long bytes;
        private Duration since = Duration.ZERO;

        Ticket(Sender sender, long bytes) {
            this.sender = sender;
            this.bytes = bytes;
        }
    }

    BodyQueue(long limitBytes, int maxWaiting, Duration maxWait) {
        this.limitBytes = limitBytes;
        this.maxWaiting = maxWaiting;
        this.maxWait = maxWait;
    }

    void enter(Ticket ticket, Duration now) {
        if (waiting.size() >= maxWaiting) {
            ticket.sender.refuse();
            return;
        }
        ticket.since = now;
        waiting.add(ticket);
        admitNext(now);
    }

    /** Does nothing if the ticket has left already. */
    void leave(Ticket ticket, Duration now) {
        waiting.remove(ticket);
        if (admitted.remove(ticket)) {
            admittedBytes -= ticket.bytes;
            admitNext(now);
        }
    }

    /** To be called about once a second. */
    void look(Duration now) {
        for (Ticket ticket : List.copyOf(admitted)) {
            if (!waiting.isEmpty() && isStalled(ticket, now)) {
                refuse(ticket, now);
            }
        }
        while (!waiting.isEmpty() && now.minus(waiting.getFirst().since).compareTo(maxWait) >= 0) {
            refuse(waiting.getFirst(), now);
        }
    }

    private static boolean isStalled(Ticket ticket, Duration now) {
        long seconds = now.minus(ticket.since).minus(TIME_TO_BEGIN).toSeconds();
        return ticket.sender.receivedBytes() < seconds * MIN_BYTES_PER_SECOND;
    }

    private void refuse(Ticket ticket, Duration now) {
        leave(ticket, now);
        ticket.sender.refuse();
    }

    /** A body may leave while it is admitted. The flag keeps a long queue of those from overflowing the stack. */
    private void admitNext(Duration now) {
        if (isAdmitting) {
            return;
        }
        isAdmitting = true;
        try {
            while (!waiting.isEmpty() && admittedBytes < limitBytes) {
                Ticket next = waiting.removeFirst();
                next.since = now;
                admitted.add(next);
                admittedBytes += next.bytes;
                next.sender.admit();
            }
        } finally {
            isAdmitting = false;
        }
    }
}
