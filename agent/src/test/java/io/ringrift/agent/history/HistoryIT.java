package io.ringrift.agent.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.process.ReleasedVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Half a minute of what {@code bench/run history} does for hours, and an upgrade under the same clients. Needs root, for networks of its own. */
@Tag("root")
class HistoryIT {
    private static final String SECONDS = System.getProperty("ringrift.history.seconds", "30");
    private static final String SEED =
            System.getProperty("ringrift.history.seed", System.getProperty("ringrift.seed", "0"));

    @TempDir
    private Path directory;

    @Test
    void whatClientsWereToldUnderFaultsCanBeExplained() throws Exception {
        run(Long.parseLong(SECONDS), "--seconds", SECONDS);
    }

    @Test
    @Tag("long")
    void soItCanWithAFullStoreOfFinishedWork() throws Exception {
        run(600, "--seconds", "120", "--store", "full");
    }

    @Test
    void aReplacedLeaderWhoseClockStandsStillAnswersNoRead() throws Exception {
        run(List.of("-XX:TieredStopAtLevel=1", StaleLeaderRun.class.getName(), directory.toString()), 0);
    }

    @Test
    void membersCutOffFromTheLeaderKeepTheirWorkAndLocks() throws Exception {
        run(List.of("-XX:TieredStopAtLevel=1", BrokenLinkRun.class.getName(), directory.toString()), 0);
    }

    @Tag("long")
    @Test
    void everyKindOfCutIsBypassedWithinTwoSeconds() throws Exception {
        run(List.of(BrokenLinkRun.class.getName(), directory.toString(), "--timed"), 60);
    }

    /** One shape of each client, and one round of faults. */
    @Test
    void programsNeverOverlapAndOneAlwaysRuns() throws Exception {
        runPrograms(0, "--shapes", "python_to_thread,command_lead,java_executor,python_subprocess");
    }

    @Tag("long")
    @Test
    void programsOfEveryShapeUnderFaults() throws Exception {
        runPrograms(300);
    }

    @Tag("long")
    @Test
    void programsBesideAgentsOfTheLastRelease() throws Exception {
        runPrograms(240, "--beside", ReleasedVersion.agentJar().toString(), "--shapes", "python_loop,command_lead");
    }

    /** Once down through the stages; {@code -Dringrift.upgrades=2} goes up again, so that each stage sees both directions. */
    @Tag("long")
    @Test
    void agentsAreReplacedByAnotherVersionAndBackAtEveryStage() throws Exception {
        String rounds = System.getProperty("ringrift.upgrades", "1");
        run(Long.parseLong(rounds) * 300, "--beside", ReleasedVersion.agentJar().toString(), "--upgrades", rounds);
    }

    /** The long form: agents of both versions under every fault, each start in one of them. */
    @Test
    @Tag("long")
    @EnabledIfSystemProperty(named = "ringrift.upgrades.seconds", matches = "\\d+")
    void agentsOfBothVersionsUnderFaults() throws Exception {
        String seconds = System.getProperty("ringrift.upgrades.seconds");
        run(
                Long.parseLong(seconds),
                "--seconds",
                seconds,
                "--beside",
                ReleasedVersion.agentJar().toString());
    }

    @Test
    void anIdleLeaderWithASlowDiskHandsOverAndIsNamed() throws Exception {
        runFaultyLeader("4", "slow", "90");
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"3,hang,2", "4,hang,2", "3,slow,10", "4,slow,10", "3,loss,15", "4,loss,15"})
    void aFaultyLeaderIsReplacedInTime(String stage, String fault, String seconds) throws Exception {
        runFaultyLeader(stage, fault, seconds);
    }

    private void runFaultyLeader(String stage, String fault, String seconds) throws IOException, InterruptedException {
        run(
                List.of(
                        "-XX:TieredStopAtLevel=1",
                        FaultyLeaderRun.class.getName(),
                        directory.toString(),
                        stage,
                        fault,
                        seconds),
                0);
    }

    /** Python is installed first, because the history's network reaches no registry. */
    private void runPrograms(long seconds, String... arguments) throws IOException, InterruptedException {
        Process script = new ProcessBuilder("../hack/python", "interpreter")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String python = script.inputReader().readLine();
        assertThat(script.waitFor()).as("the status of hack/python interpreter").isZero();
        List<String> main = List.of(
                "-XX:TieredStopAtLevel=1",
                "-Dringrift.python=" + python,
                ProgramHistory.class.getName(),
                "--seconds",
                Long.toString(seconds));
        run(main, 2 * seconds, arguments);
    }

    private void run(long seconds, String... arguments) throws IOException, InterruptedException {
        run(List.of(HistoryRun.class.getName()), seconds, arguments);
    }

    private void run(List<String> main, long seconds, String... arguments) throws IOException, InterruptedException {
        Path said = directory.resolve("said.txt");
        List<String> command = new ArrayList<>(List.of(
                "unshare",
                "--net",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(main);
        command.addAll(List.of("--seed", SEED));
        command.addAll(List.of(arguments));
        Process run = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(said.toFile())
                .start();
        boolean ended = run.waitFor(seconds + 240, TimeUnit.SECONDS);
        run.destroy();
        String text = Files.readString(said);
        System.out.println(text);
        assertThat(ended).as(text).isTrue();
        assertThat(run.exitValue()).as(text).isZero();
    }
}
