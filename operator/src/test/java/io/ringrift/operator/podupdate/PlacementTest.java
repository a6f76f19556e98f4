package io.ringrift.operator.podupdate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PlacementTest {
    private static final Map<String, String> APART = Map.of("demo-0", "n1", "demo-1", "n2", "demo-2", "n3");

    @Test
    void zonesComeFromTheNodesOrAreSaidToBeUnknown() {
        var placement = new Placement(Map.of("demo-0", "n1", "demo-1", "n2", "demo-2", "n3"), Map.of("demo-0", "a"));
        assertThat(placement.nodesWithoutZone()).containsExactlyInAnyOrder("n2", "n3");

        var read = placement.withZonesOfNodes(Optional.of(Map.of("n2", "a", "n3", "b")));
        assertThat(read.spread().reason()).isEqualTo("ZoneShared");
        assertThat(placement.withZonesOfNodes(Optional.of(Map.of())).spread().apart())
                .as("nodes without zones")
                .isTrue();
        Placement.Spread hidden = placement.withZonesOfNodes(Optional.empty()).spread();
        assertThat(hidden.apart()).isNull();
        assertThat(hidden.words()).contains("cannot list nodes");
    }

    @Test
    void saysWhoSharesANode() {
        var placement = new Placement(Map.of("demo-0", "n1", "demo-1", "n2", "demo-2", "n1"), Map.of());
        assertThat(placement.spread())
                .isEqualTo(new Placement.Spread(
                        false,
                        "NodeShared",
                        "Of 3 voters demo-0 and demo-2 share node n1: one node failure stops them together."));
    }

    @Test
    void saysWhichZoneTakesTheMajorityWithIt() {
        var placement = new Placement(APART, Map.of("demo-0", "a", "demo-1", "b", "demo-2", "a"));
        assertThat(placement.spread())
                .isEqualTo(new Placement.Spread(
                        false,
                        "ZoneShared",
                        "Of 3 voters demo-0 and demo-2 share zone a: the others are not a majority."));
    }

    @Test
    void fiveVotersInThreeZonesAreAsWellSpreadAsCanBe() {
        var nodes = Map.of("demo-0", "n1", "demo-1", "n2", "demo-2", "n3", "demo-3", "n4", "demo-4", "n5");
        var placement =
                new Placement(nodes, Map.of("demo-0", "a", "demo-1", "a", "demo-2", "b", "demo-3", "b", "demo-4", "c"));
        assertThat(placement.spread().apart()).isTrue();
        assertThat(placement.spread().words())
                .isEqualTo("No two Raft voters share a node. Of 5 voters demo-0 and demo-1 share zone a;"
                        + " demo-2 and demo-3 share zone b: the others are a majority.");
    }

    @Test
    void aSingleZoneIsNoFault() {
        var placement = new Placement(APART, Map.of("demo-0", "a", "demo-1", "a", "demo-2", "a"));
        assertThat(placement.spread().apart()).isTrue();
        assertThat(placement.spread().words()).endsWith("All of them run in zone a.");
        assertThat(new Placement(APART, Map.of()).spread().words()).isEqualTo("No two Raft voters share a node.");
    }

    @Test
    void movesOneToAZoneThatIsFree() {
        var placement = new Placement(APART, Map.of("demo-0", "a", "demo-1", "b", "demo-2", "a"));
        var rooms = List.of(
                new Placement.Room("n3", Optional.of("a")),
                new Placement.Room("n4", Optional.of("b")),
                new Placement.Room("n5", Optional.of("c")));
        assertThat(placement.misplaced(rooms, Optional.of("demo-2")).map(MisplacedVoter::member))
                .contains("demo-0");
        assertThat(placement.misplaced(rooms.subList(0, 2), Optional.empty())).isEmpty();
    }
}
