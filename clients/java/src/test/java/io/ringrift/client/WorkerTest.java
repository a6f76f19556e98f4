package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringrift.client.StubAgent.Answer;
import io.ringrift.client.StubAgent.Asked;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is said of a piece of work, whatever its function does. */
@Tag("slow")
class WorkerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String ITEM =
            "{\"work_id\": \"w\", \"work_type\": \"t\", \"config\": {}, \"status\": \"claimed\", \"attempt\": 2, \"submission\": 77, \"claimed_by\": \"n-0\", \"created_at\": \"2030-01-02T03:04:05.678Z\", \"heartbeat_seconds\": 1}";
    private static final Answer DONE = Answer.ok("{\"work_id\": \"w\", \"pending\": 0}");

    /** Gives one piece of work, and lets further claims wait. */
    private static StubAgent agent(Function<Asked, Answer> steps) throws IOException {
        return agent(ITEM, steps);
    }

    private static StubAgent agent(String item, Function<Asked, Answer> steps) throws IOException {
        AtomicBoolean given = new AtomicBoolean();
        return new StubAgent(question -> {
            if (!question.target().equals("/work/claim")) {
                return steps.apply(question);
            }
            return given.getAndSet(true) ? StubAgent.silence() : Answer.ok("{\"items\": [" + item + "]}");
        });
    }

    private static Worker.Builder worker(StubAgent agent) {
        return new RingRift.Builder(Map.of())
                .url(agent.url())
                .token("secret")
                .nodeId("n-0")
                .build()
                .worker();
    }

    /** Does the work by this function, and answers what is said of it in the end. */
    private static JsonNode said(String step, WorkFunction function) throws IOException {
        try (StubAgent agent = agent(question -> DONE);
                Worker worker = worker(agent).on("t", function).start()) {
            JsonNode said = said(agent, step);
            assertThat(said.path("node_id").asText()).isEqualTo("n-0");
            assertThat(said.path("attempt").asInt()).isEqualTo(2);
            assertThat(said.path("submission").asInt()).isEqualTo(77);
            return said;
        }
    }

    @ParameterizedTest
    @CsvSource({"1, WARNING", "2, SEVERE"})
    void onlyTheLastFailureIsAnErrorAndItCarriesItsException(int attempts, String level) throws IOException {
        String item = ITEM.replace("\"config\"", "\"max_attempts\": 2, \"attempts\": " + attempts + ", \"config\"");
        RuntimeException thrown = new IllegalStateException("no disk");
        try (Logged logged = new Logged();
                StubAgent agent = agent(item, question -> DONE);
                Worker worker = worker(agent)
                        .on("t", work -> {
                            throw thrown;
                        })
                        .start()) {
            said(agent, "fail");

            assertThat(logged.with("no disk")).singleElement().satisfies(line -> {
                assertThat(line.getLevel().getName()).isEqualTo(level);
                assertThat(line.getThrown()).isEqualTo(attempts == 2 ? thrown : null);
            });
        }
    }

    private static JsonNode said(StubAgent agent, String step) {
        await().atMost(PATIENCE).until(() -> agent.asked().stream().anyMatch(asked -> isStep(asked, step)));
        return agent.asked().stream()
                .filter(asked -> isStep(asked, step))
                .findFirst()
                .orElseThrow()
                .body();
    }

    private static boolean isStep(Asked asked, String step) {
        return asked.is("POST", "/work/w/" + step);
    }

    @Test
    void whatItReturnsIsTheResult() throws IOException {
        assertThat(said("complete", work -> Map.of("attempt", work.attempt()))
                        .path("result")
                        .toString())
                .isEqualTo("{\"attempt\":2}");
    }

    @Test
    void theUidHasTheTimeOfSubmission() throws IOException {
        assertThat(said("complete", Work::uid).path("result").asText()).isEqualTo("w-20300102030405678");
    }

    @ParameterizedTest
    @CsvSource({"404, 404 page not found", "521, <html>", "200, <html>", "500, {\"code\": \"NO_UPSTREAM\"}"})
    void aResultOutlastsWhateverAProxySays(int status, String page) throws IOException {
        Semaphore refusals = new Semaphore(2);
        try (StubAgent agent = agent(
                        asked -> isStep(asked, "complete") && refusals.tryAcquire() ? new Answer(status, page) : DONE);
                Worker worker = worker(agent).on("t", work -> 1).start()) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(agent.asked())
                            .filteredOn(asked -> isStep(asked, "complete"))
                            .hasSize(3));
        }
    }

    @Test
    void aResultThatAProxyFindsTooLargeFailsTheAttempt() throws IOException {
        try (StubAgent agent = agent(asked -> isStep(asked, "complete") ? new Answer(413, "<html>") : DONE);
                Worker worker = worker(agent).on("t", work -> 1).start()) {
            assertThat(said(agent, "fail").path("error").asText()).contains("HTTP 413");
        }
    }

    @ParameterizedTest
    @CsvSource({"complete", "postpone"})
    void anOutcomeIsOfferedUntilASuspensionEnds(String step) throws IOException {
        Semaphore refusals = new Semaphore(3);
        WorkFunction function = work -> {
            if (step.equals("postpone")) {
                throw WorkFailure.postpone("later", Duration.ofMinutes(1));
            }
            return 1;
        };
        try (StubAgent agent = agent(asked ->
                        isStep(asked, step) && refusals.tryAcquire() ? Answer.refused(503, "RAFT_DISABLED") : DONE);
                Worker worker = worker(agent).on("t", function).start()) {
            await().atMost(PATIENCE)
                    .until(() -> agent.asked().stream()
                                    .filter(asked -> isStep(asked, step))
                                    .count()
                            == 4);
        }
    }

    @Test
    void aSubmitterWaitsThroughASuspension() throws IOException {
        try (StubAgent agent = StubAgent.inTurn(
                Answer.ok(ITEM),
                Answer.refused(503, "RAFT_DISABLED"),
                Answer.ok(ITEM.replace("claimed\",", "completed\",")))) {
            RingRift client = new RingRift.Builder(Map.of()).url(agent.url()).build();

            assertThat(client.work().await("w", PATIENCE).isOver()).isTrue();
        }
    }

    @Test
    void whatItThrowsIsKeptWithItsText() throws IOException {
        JsonNode said = said("fail", work -> {
            throw new IllegalStateException("no such file");
        });

        assertThat(said.path("error").asText())
                .startsWith("java.lang.IllegalStateException: no such file\n")
                .contains("WorkerTest");
        assertThat(said.has("retry")).isFalse();
    }

    @Test
    void itMaySayWhatIsToBecomeOfTheWork() throws IOException {
        JsonNode again = said("fail", work -> {
            throw WorkFailure.retry("not yet", Duration.ofMillis(1_500));
        });
        assertThat(again.path("error").asText()).isEqualTo("not yet");
        assertThat(again.path("retry_seconds").asInt()).isEqualTo(2);

        JsonNode never = said("fail", work -> {
            throw WorkFailure.forGood("nonsense");
        });
        assertThat(never.path("retry").asBoolean(true)).isFalse();
    }

    @Test
    void aResultThatCannotBeStoredEndsTheWorkAndSaysWhy() throws IOException {
        JsonNode large = said("fail", work -> "x".repeat(1_100_000));
        assertThat(large.path("error").asText()).contains("1100002 bytes", "store it elsewhere");
        assertThat(large.path("retry").asBoolean(true)).isFalse();

        JsonNode unfit = said("fail", work -> new Object());
        assertThat(unfit.path("error").asText()).startsWith("The result is not JSON");
        assertThat(unfit.path("retry").asBoolean(true)).isFalse();
    }

    @Test
    void shortWorkTakesOneRequest() throws Exception {
        Answer next = Answer.ok("{\"work_id\": \"w\", \"next\": " + ITEM.replace("\"w\"", "\"v\"") + "}");
        List<String> done = new CopyOnWriteArrayList<>();
        try (StubAgent agent =
                        agent(asked -> isStep(asked, "complete") && asked.body().has("next_types") ? next : DONE);
                Worker worker = worker(agent)
                        .on("t", work -> done.add(work.id()))
                        .startsAfter(PATIENCE)
                        .start()) {
            await().atMost(PATIENCE)
                    .until(() -> agent.asked().stream().anyMatch(asked -> asked.is("POST", "/work/v/complete")));
            assertThat(done).containsExactly("w", "v");
            assertThat(agent.asked()).noneMatch(asked -> isStep(asked, "start"));
        }
    }

    @Test
    void workThatSomebodyElseHasByNowIsInterruptedAndNotCompleted() throws Exception {
        CountDownLatch interrupted = new CountDownLatch(1);
        try (StubAgent agent =
                agent(question -> isStep(question, "heartbeat") ? Answer.refused(409, "STALE_ATTEMPT") : DONE)) {
            try (Worker worker = worker(agent)
                    .on("t", work -> {
                        try {
                            return new CountDownLatch(1).await(1, TimeUnit.HOURS);
                        } finally {
                            interrupted.countDown();
                        }
                    })
                    .start()) {
                assertThat(interrupted.await(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
            }
            assertThat(agent.asked()).noneMatch(asked -> isStep(asked, "complete"));
            assertThat(said(agent, "fail").path("attempt").asInt()).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @CsvSource({"returns, release", "finishes, complete", "retries, release", "throws, fail", "sleeps, release"})
    void atAShutdownOnlyFinishedWorkCompletesAndAnErrorCounts(String way, String step) throws Exception {
        try (StubAgent agent = agent(question -> DONE)) {
            try (Worker worker = worker(agent)
                    .grace(Duration.ofMillis(way.equals("sleeps") ? 100 : 20_000))
                    .on("t", work -> {
                        while (way.equals("sleeps") || !work.stopping()) {
                            TimeUnit.MILLISECONDS.sleep(5);
                        }
                        switch (way) {
                            case "finishes" -> work.finished();
                            case "retries" -> throw WorkFailure.retry("saved");
                            case "throws" -> throw new IOException("disk full");
                            default -> work.progress(15);
                        }
                        return "saved";
                    })
                    .start()) {
                said(agent, "start");
            }
            assertThat(agent.asked())
                    .filteredOn(asked -> asked.target().matches("/work/w/(release|complete|fail)"))
                    .extracting(Asked::target)
                    .containsExactly("/work/w/" + step);
        }
    }

    @ParameterizedTest
    @CsvSource({"RAFT_DISABLED, postpone", "NO_QUORUM, postpone", "VERSION_CONFLICT, fail"})
    void aJobThatMeetsASuspensionIsPostponed(String code, String step) throws IOException {
        JsonNode said = said(step, work -> {
            throw new IllegalStateException(
                    ApiException.of(503, Json.object().put("code", code).put("error", "no keys now")));
        });
        assertThat(said.toString()).contains("no keys now");
    }

    @Test
    void onlyCompletedWorkHasAResult() {
        Function<String, WorkItem> item =
                status -> new WorkItem(Json.object().put("work_id", "w").put("status", status));

        assertThatExceptionOfType(WorkFailedException.class).isThrownBy(item.apply("failed")::result);
        assertThatExceptionOfType(WorkFailedException.class).isThrownBy(item.apply("cancelled")::result);
        assertThatIllegalStateException().isThrownBy(item.apply("running")::result);
    }

    record Metrics(float loss, Path model, Instant at, Duration took, Optional<LocalDate> day, OptionalInt none) {}

    @Test
    void numbersTimesPathsAndOptionalsAreValidResults() throws IOException {
        Instant at = Instant.parse("2026-01-02T03:04:05Z");
        Metrics metrics = new Metrics(
                Float.NaN,
                Path.of("/m"),
                at,
                Duration.ofMinutes(90),
                Optional.of(LocalDate.of(2026, 1, 2)),
                OptionalInt.empty());
        List<Object> result =
                List.of(metrics, Double.NEGATIVE_INFINITY, at.atZone(ZoneId.of("Europe/Paris")), Map.of(at, 1));

        assertThat(said("complete", work -> result).path("result").toString()).isEqualTo("""
                        [{"loss":"NaN","model":"file:///m","at":"2026-01-02T03:04:05Z","took":5400.000000000,\
                        "day":"2026-01-02","none":null},"-Infinity","2026-01-02T04:04:05+01:00",{"2026-01-02T03:04:05Z":1}]""");
    }

    private static List<Object> cycle() {
        List<Object> cycle = new ArrayList<>();
        cycle.add(cycle);
        return cycle;
    }

    @Test
    void aResultThatContainsItselfOrIsRefusedIsReportedAsAFailure() throws IOException {
        assertThat(said("fail", work -> cycle()).path("error").asText()).startsWith("The result is not JSON");

        try (StubAgent agent =
                        agent(asked -> isStep(asked, "complete") ? Answer.refused(400, "INVALID_REQUEST") : DONE);
                Worker worker = worker(agent).on("t", work -> 1).start()) {
            assertThat(said(agent, "fail").path("error").asText()).startsWith("The result was not taken");
        }
    }

    @Test
    void progressThatCannotBeStoredIsRefused() throws IOException {
        assertThat(errorOfProgress(cycle())).contains("The progress is not JSON");
        assertThat(errorOfProgress("x".repeat(5_000))).contains("has 5002 bytes of JSON and may have 4096");
    }

    private static String errorOfProgress(Object value) throws IOException {
        JsonNode said = said("fail", work -> {
            work.progress(value);
            return "done";
        });
        return said.path("error").asText();
    }

    @Test
    void heartbeatsGoOnWithoutProgressThatTheAgentRefuses() throws IOException {
        CountDownLatch accepted = new CountDownLatch(2);
        try (StubAgent agent = agent(asked -> {
                    if (asked.body().has("progress")) {
                        return Answer.refused(400, "INVALID_REQUEST");
                    }
                    if (isStep(asked, "heartbeat")) {
                        accepted.countDown();
                    }
                    return Answer.ok("{\"work_id\": \"w\", \"expires_in_seconds\": 1}");
                });
                Worker worker = worker(agent)
                        .on("t", work -> {
                            work.progress("nested too deeply");
                            return accepted.await(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                        })
                        .start()) {
            assertThat(said(agent, "complete").path("result").asBoolean()).isTrue();
        }
    }

    @Test
    void aFailureIsCutToSizeAndKeepsItsRootCause() throws IOException {
        String error = said("fail", work -> {
                    throw new IllegalStateException("x".repeat(2_000_000), new IOException("disk full"));
                })
                .path("error")
                .asText();
        assertThat(error)
                .hasSizeLessThanOrEqualTo(8_000)
                .startsWith("java.lang.IllegalState")
                .contains("disk full");

        JsonNode chosen = said("fail", work -> {
            throw WorkFailure.retry("x".repeat(2_000_000), Duration.ofDays(1));
        });
        assertThat(chosen.path("error").asText()).hasSizeLessThanOrEqualTo(8_000);
        assertThat(chosen.path("retry_seconds").asInt()).isEqualTo(86_400);
    }

    @Test
    void aPostponementHasItsOwnRouteAndAnEndlessOneIsRefusedByName() throws IOException {
        JsonNode later = said("postpone", work -> {
            throw WorkFailure.postpone("no input yet", Duration.ofDays(1));
        });
        assertThat(later.path("reason").asText()).isEqualTo("no input yet");
        assertThat(later.path("after_seconds").asInt()).isEqualTo(86_400);

        JsonNode refused = said("fail", work -> {
            throw WorkFailure.postpone("no input yet", Duration.ofDays(31));
        });
        assertThat(refused.path("error").asText()).contains("up to 30 days", "no input yet");
    }

    @ParameterizedTest
    @CsvSource({"false, release", "true, complete"})
    void aFunctionThatCatchesItsInterruptCompletesOnlyIfItSaysSo(boolean finished, String step) throws IOException {
        try (StubAgent agent = agent(asked -> DONE)) {
            try (Worker worker = worker(agent)
                    .grace(Duration.ZERO)
                    .on("t", work -> {
                        try {
                            return new CountDownLatch(1).await(1, TimeUnit.HOURS);
                        } catch (InterruptedException stop) {
                            if (finished) {
                                work.finished();
                            }
                            return "saved";
                        }
                    })
                    .start()) {
                said(agent, "start");
            }
            assertThat(said(agent, step).path("attempt").asInt()).isEqualTo(2);
        }
    }

    @Test
    void cancelledWorkKeepsItsClaimUntilItsFunctionEnds() throws IOException {
        Semaphore beats = new Semaphore(0);
        try (StubAgent agent = agent(asked -> {
                    beats.release(isStep(asked, "heartbeat") ? 1 : 0);
                    return Answer.ok("{\"work_id\": \"w\", \"expires_in_seconds\": 1, \"cancelled\": true}");
                });
                Worker worker = worker(agent)
                        .on("t", work -> {
                            beats.acquireUninterruptibly(3);
                            return null;
                        })
                        .start()) {
            assertThat(said(agent, "fail").path("error").asText()).isEqualTo("cancelled");
        }
    }

    @Test
    void aProcessIsToldItsItemAndSlot() throws IOException {
        JsonNode said = said(
                "complete",
                work -> work.start(new ProcessBuilder("sh", "-c", "echo $RINGRIFT_WORK_ID $RINGRIFT_WORK_SLOT"))
                        .inputReader()
                        .readLine());
        assertThat(said.path("result").asText()).isEqualTo("w 0");
    }

    @Test
    void aFailureThatCannotBePrintedIsReportedByItsClass() throws IOException {
        class Unprintable extends Exception {
            @Override
            public String getMessage() {
                throw new UnsupportedOperationException();
            }
        }
        JsonNode said = said("fail", work -> {
            throw new Unprintable();
        });
        assertThat(said.path("error").asText()).endsWith("Unprintable");
    }

    @ParameterizedTest
    @CsvSource({"409, WRONG_STATE", "400, INVALID_REQUEST"})
    void aRefusedReleaseDoesNotBecomeAFailure(int status, String code) throws Exception {
        try (StubAgent agent = agent(asked -> isStep(asked, "release") ? Answer.refused(status, code) : DONE)) {
            try (Worker worker = worker(agent)
                    .grace(Duration.ZERO)
                    .on("t", work -> new CountDownLatch(1).await(1, TimeUnit.HOURS))
                    .start()) {
                said(agent, "start");
            }
            assertThat(agent.asked())
                    .anyMatch(asked -> isStep(asked, "release"))
                    .noneMatch(asked -> isStep(asked, "fail"));
        }
    }

    @Test
    void aWorkerWhoseFunctionsAllHangEndsAndNamesThem() throws IOException {
        Semaphore never = new Semaphore(0);
        try (StubAgent agent = agent(asked -> isStep(asked, "heartbeat") ? Answer.refused(409, "WRONG_STATE") : DONE)) {
            Worker.Builder worker = worker(agent)
                    .grace(Duration.ZERO)
                    .hangsAfter(Duration.ofMillis(10))
                    .on("t", work -> {
                        never.acquireUninterruptibly();
                        return null;
                    });
            assertThatIllegalStateException().isThrownBy(worker::run).withMessageContaining("hangs: Work w (t)");
        } finally {
            never.release();
        }
    }

    @Test
    void theProcessesOfCancelledWorkEndBeforeItIsConfirmed() throws Exception {
        CompletableFuture<List<ProcessHandle>> tree = new CompletableFuture<>();
        try (StubAgent agent = agent(asked -> Answer.ok(
                        "{\"work_id\": \"w\", \"expires_in_seconds\": 1, \"cancelled\": " + tree.isDone() + "}"));
                Worker worker = worker(agent)
                        .on("t", work -> {
                            Process shell = work.start(new ProcessBuilder("sh", "-c", "sleep 600 & echo; wait"));
                            shell.getInputStream().read();
                            tree.complete(List.of(
                                    shell.toHandle(),
                                    shell.children().findFirst().orElseThrow()));
                            // An interrupt does not end this read; only the end of both processes does.
                            return shell.getInputStream().read();
                        })
                        .start()) {
            assertThat(said(agent, "fail").path("error").asText()).isEqualTo("cancelled");
            // A process that has exited has no command, even while nobody has reaped it.
            assertThat(tree.get()).allMatch(process -> process.info().command().isEmpty());
        }
    }

    @Test
    void whoeverMayNotClaimIsTold() throws IOException {
        try (StubAgent agent = StubAgent.inTurn(Answer.refused(401, "UNAUTHORIZED"))) {
            assertThatExceptionOfType(ApiException.class)
                    .isThrownBy(() -> worker(agent).on("t", work -> null).run())
                    .withMessageContaining("RINGRIFT_CLUSTER_AUTH_TOKEN");
        }
    }
}
