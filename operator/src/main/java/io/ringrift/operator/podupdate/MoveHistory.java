package io.ringrift.operator.podupdate;

import io.ringrift.operator.api.PlacementStatus.Move;
import io.ringrift.operator.model.Digest;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The moves of voters that have gained nothing. Only the scheduler knows whether a node has enough memory or can mount
 * a volume, so a move is tried once for each set of nodes. Pure.
 */
public record MoveHistory(List<Move> moves) {

    /** With a node autoscaler, the nodes change all the time. */
    private static final int MAX_PER_DAY = 3;

    private static final int MAX_RECORDED = 10;

    /** Describes a move out of that placement, while these nodes could take the voter. */
    public static Move move(Placement from, Collection<Placement.Room> rooms, Instant now) {
        String nodes = rooms.stream()
                .map(room -> room.node() + "/" + room.zone().orElse(""))
                .sorted()
                .collect(Collectors.joining(","));
        return new Move(spread(from), Digest.of(nodes), now.toString());
    }

    public MoveHistory with(Move move) {
        return new MoveHistory(Stream.concat(Stream.of(move), moves.stream())
                .distinct()
                .limit(MAX_RECORDED)
                .toList());
    }

    /** Forgets the moves that have worked, because the next node drain may call for the same one. */
    public MoveHistory at(Placement placement) {
        return new MoveHistory(moves.stream()
                .filter(move -> move.spread() >= spread(placement))
                .toList());
    }

    public boolean allows(Move next) {
        List<Move> alike =
                moves.stream().filter(move -> move.spread() == next.spread()).toList();
        Instant yesterday = Instant.parse(next.time()).minus(Duration.ofDays(1));
        return alike.stream().noneMatch(move -> move.nodes().equals(next.nodes()))
                && alike.stream()
                                .filter(move -> Instant.parse(move.time()).isAfter(yesterday))
                                .count()
                        < MAX_PER_DAY;
    }

    private static int spread(Placement placement) {
        return Set.copyOf(placement.nodes().values()).size()
                + Set.copyOf(placement.zones().values()).size();
    }
}
