package io.ringrift.agent.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.process.ReleasedVersion;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.EntryKinds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What a release has stored gives the answers that the release gave. If this fails, a change needs a higher entry kind
 * or snapshot version: never make the fixtures of a release again to get it green.
 */
class FrozenStateTest {
    private static final String RELEASE = "ringrift.released.name";
    private static final Path FIXTURES = Path.of("src/test/resources/released");

    static List<Path> releases() throws IOException {
        try (Stream<Path> directories = Files.list(FIXTURES)) {
            return directories.filter(Files::isDirectory).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void itsLogGivesTheSameAnswersAndTheSameSnapshot(Path release) throws IOException {
        ReplicatedState state = new ReplicatedState();

        replay(release.resolve(StateFixtures.LOG), state);

        assertThat(Replica.snapshot(state)).isEqualTo(Files.readAllBytes(release.resolve(StateFixtures.SNAPSHOT)));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void itsSnapshotOpensWhole(Path release) throws IOException {
        ReplicatedState state = Replica.restored(Files.readAllBytes(release.resolve(StateFixtures.SNAPSHOT)));

        replay(release.resolve(StateFixtures.AFTER_SNAPSHOT), state);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void itsRestoreGivesTheSameAnswers(Path release) throws IOException {
        replay(release.resolve(StateFixtures.RESTORE), new ReplicatedState());
    }

    @ParameterizedTest
    @MethodSource("releases")
    void itsBackupIsRestoredWithEverythingButItsCounters(Path release) throws IOException {
        ReplicatedState then = Replica.restored(Files.readAllBytes(release.resolve(StateFixtures.SNAPSHOT)));
        Replica replica = new Replica();
        replica.now = then.nowMillis();
        // A restore switches to today's rules, as any other request does.
        Replica.switchToTodaysRules(then);

        replica.restore(Files.readAllBytes(release.resolve(StateFixtures.BACKUP)));

        for (Command.Read read : StateFixtures.reads()) {
            assertThat(replica.state.read(read, OptionalLong.empty()))
                    .usingRecursiveComparison()
                    .ignoringFields("values.version", "lock.token", "jobs.orphaned", "items.timeline.restored")
                    // A restored claim gets a new heartbeat period.
                    .withEqualsForFields((Long now, Long before) -> now >= before, "items.deadlineMillis")
                    .isEqualTo(then.read(read, OptionalLong.empty()));
        }
    }

    /** {@code hack/released freeze} runs this. */
    @Test
    @Tag("manual")
    @EnabledIfSystemProperty(named = RELEASE, matches = ".+")
    void theLastReleaseIsFrozen() throws Exception {
        Path directory = Files.createDirectories(FIXTURES.resolve(System.getProperty(RELEASE)));
        try (ReleasedState release = new ReleasedState(ReleasedVersion.agentJar())) {
            new StateFixtures(release).write(directory);

            assertThat(Files.readAllLines(directory.resolve(StateFixtures.LOG)).stream()
                            .map(line -> EntryKinds.kind(StateFixtures.entry(line)))
                            .distinct())
                    .as("the log has every entry kind; else add commands to StateFixtures")
                    .hasSize(release.newestKind());
        }
    }

    private static void replay(Path file, ReplicatedState state) throws IOException {
        List<String> lines = Files.readAllLines(file);
        assertThat(lines).isNotEmpty();
        for (int i = 0; i < lines.size(); i++) {
            byte[] entry = StateFixtures.entry(lines.get(i));
            assertThat(StateFixtures.line(entry, state.apply(entry).results()))
                    .as("%s, line %d", file, i + 1)
                    .isEqualTo(lines.get(i));
        }
    }
}
