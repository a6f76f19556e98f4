package io.ringrift.agent.membership;

/**
 * Whether a member is a peer, which means that a program in its pod follows the list of peers.
 *
 * @param since SWIM's incarnation at the last change, which orders news over HTTP against gossip. It is 0 before the
 *     first change, and in SWIM's own records.
 */
public record Presence(boolean peer, long since) {
    public static final Presence NONE = new Presence(false, 0);
    private static final Presence PEER = new Presence(true, 0);

    /** For one of SWIM's records, which has an incarnation of its own. */
    public static Presence of(boolean peer) {
        return peer ? PEER : NONE;
    }
}
