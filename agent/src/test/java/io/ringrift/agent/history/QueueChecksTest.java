package io.ringrift.agent.history;

import static io.ringrift.agent.history.AttemptModel.Status.COMPLETED;
import static io.ringrift.agent.history.AttemptModel.Status.FAILED;
import static io.ringrift.agent.history.AttemptModel.Step.COMPLETE;
import static io.ringrift.agent.history.AttemptModel.Step.FAIL;
import static io.ringrift.agent.history.AttemptModel.Step.FAIL_AND_RETRY;
import static io.ringrift.agent.history.AttemptModel.Step.HEARTBEAT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.history.AttemptModel.Input;
import io.ringrift.agent.history.AttemptModel.Output;
import io.ringrift.agent.history.AttemptModel.Status;
import io.ringrift.agent.history.AttemptModel.Step;
import io.ringrift.agent.history.StateClient.Outcome;
import io.ringrift.agent.history.SweepCheck.Tally;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each rule for the queue finds its violation in a crafted history. Times are in milliseconds; a lease is 1,000. */
class QueueChecksTest {
    private static final long MILLI = 1_000_000;
    private static final String A = "q0s-1";
    private static final String B = "q0s-2";
    private static final Output TAKEN = new Output.Taken();
    private static final Output REFUSED = new Output.Refused();
    private static final Output ABSENT = new Output.Absent();

    private final QueueChapter chapter = new QueueChapter(0);

    @Nested
    class Attempts {
        Attempts() {
            claimed(A, false);
        }

        @Test
        void twoClaimsShareANumber() {
            told(2_000, new Input.Claim(A, 1), TAKEN);
            assertImpossible();
        }

        @Test
        void lostClaimsSkipNumbers() {
            told(2_000, new Input.Claim(A, 3), TAKEN);
            report(2_010, 1, COMPLETE, REFUSED);
            report(2_020, 3, COMPLETE, TAKEN);
            assertFine();
        }

        @ParameterizedTest
        @EnumSource(Step.class)
        void aStaleReportIsTaken(Step step) {
            report(20, 1, FAIL_AND_RETRY, TAKEN);
            told(30, new Input.Claim(A, 2), TAKEN);
            assertFine();
            report(40, 1, step, TAKEN);
            assertImpossible();
        }

        @Test
        void aStaleResultIsStored() {
            told(2_000, new Input.Claim(A, 2), TAKEN);
            unknown(2_010, new Input.Report(A, 1, COMPLETE));
            report(2_020, 2, COMPLETE, TAKEN);
            told(2_030, new Input.Read(A), new Output.Ended(COMPLETED, 2, AttemptModel.outcome(1), false));
            assertImpossible();
        }

        @Test
        void anItemEndsTwice() {
            report(20, 1, COMPLETE, TAKEN);
            report(30, 1, FAIL, TAKEN);
            assertImpossible();
        }

        @Test
        void aClaimIsGivenAwayDespiteItsHeartbeat() {
            report(900, 1, HEARTBEAT, TAKEN);
            told(1_200, new Input.Claim(A, 2), TAKEN);
            assertImpossible();
        }

        @Test
        void aReportIsRefusedDespiteItsHeartbeat() {
            report(900, 1, HEARTBEAT, TAKEN);
            report(1_200, 1, COMPLETE, REFUSED);
            assertImpossible();
        }

        @Test
        void aHeartbeatWithoutAnAnswerPromisesNothing() {
            unknown(900, new Input.Report(A, 1, HEARTBEAT));
            told(1_200, new Input.Claim(A, 2), TAKEN);
            assertFine();
        }

        @Test
        void aClaimMayOutlastASuspension() {
            report(50_000, 1, COMPLETE, TAKEN);
            assertFine();
        }

        @Test
        void aReportWithoutAnAnswerMayTakeEffectLate() {
            unknown(20, new Input.Report(A, 1, COMPLETE));
            told(500, new Input.Read(A), new Output.Unfinished(false));
            told(900, new Input.Follow(A), ended(COMPLETED, false));
            assertFine();
        }

        @Test
        void aCompletionIsLost() {
            report(20, 1, COMPLETE, TAKEN);
            told(30, new Input.Read(A), ABSENT);
            assertImpossible();
        }

        @Test
        void aRepeatedSubmissionAddsAgain() {
            told(20, new Input.Submit(A, false), REFUSED);
            assertFine();
            told(30, new Input.Submit(A, false), TAKEN);
            assertImpossible();
        }

        @Test
        void theFeedShowsAnEndThatDidNotHappen() {
            report(20, 1, FAIL_AND_RETRY, TAKEN);
            told(30, new Input.Follow(A), ended(FAILED, false));
            assertImpossible();
        }
    }

    @Nested
    class Holds {
        Holds() {
            claimed(A, true);
            report(20, 1, FAIL, TAKEN);
        }

        @Test
        void aHeldResultIsForgotten() {
            told(5_000, new Input.Read(A), ABSENT);
            unknown(6_000, new Input.Acknowledge(A));
            assertImpossible();
        }

        @Test
        void aHoldVanishes() {
            told(30, new Input.Read(A), ended(FAILED, false));
            assertImpossible();
        }

        @Test
        void anAcknowledgementIsLost() {
            told(30, new Input.Acknowledge(A), TAKEN);
            told(40, new Input.Read(A), ended(FAILED, true));
            assertImpossible();
        }

        @Test
        void anAcknowledgedResultMayGoButNotReturn() {
            unknown(30, new Input.Acknowledge(A));
            told(40, new Input.Read(A), ended(FAILED, true));
            told(5_000, new Input.Read(A), ABSENT);
            assertFine();
            told(6_000, new Input.Read(A), ended(FAILED, false));
            assertImpossible();
        }
    }

    @Nested
    class Feeds {
        Feeds() {
            claimed(A, false);
            claimed(B, false);
            report(20, 1, COMPLETE, TAKEN);
            told(30, new Input.Report(B, 1, FAIL), TAKEN);
        }

        @Test
        void pagesMayBeShortOrConcurrent() {
            page(0, 22, true, false);
            page(0, 40, false, false, A);
            page(0, 50, true, false, B);
            page(1, 60, true, false, A, B);
            assertFine();
        }

        @Test
        void anEndComesTwice() {
            page(0, 40, true, false, A, B);
            page(0, 50, true, false, B);
            assertViolation("twice");
        }

        @Test
        void readersDisagreeOnTheOrder() {
            page(0, 40, true, false, A, B);
            page(1, 50, true, false, B, A);
            assertViolation("in the order");
        }

        @Test
        void anEndIsSkippedSilently() {
            page(0, 0, true, false);
            page(0, 5_000, true, false, A);
            assertViolation("did not get the ends of [" + B + "]");
        }

        @Test
        void aFailureMayBeMissedOrForgottenBeforeTheFirstPage() {
            page(0, 0, true, false);
            page(0, 5_000, true, true, A);
            page(0, 6_000, true, false);
            page(1, 5_000, true, false, A);
            assertFine();
        }

        @Test
        void missedExcusesNothingThatCannotBeForgotten() {
            page(0, 5_000, true, true, B);
            assertViolation("did not get the ends of [" + A + "]");
        }

        @Test
        void theFilterIsIgnored() {
            page(2, 40, true, false, A, B, "q0p-3");
            assertViolation("its filter excludes");
        }

        private void page(int feed, long call, boolean last, boolean missed, String... ids) {
            FeedCheck.Page page = new FeedCheck.Page(List.of(ids), last, missed, call * MILLI, (call + 5) * MILLI);
            chapter.add(chapter.feeds.get(feed), page, "1-1");
        }
    }

    @Nested
    class Sweeps {
        private final Map<String, Output> listed = Map.of(A, ended(COMPLETED, true));

        Sweeps() {
            claimed(A, true);
            claimed(B, false);
            unknown(0, new Input.Submit("q0s-3", false));
        }

        @Test
        void countsDoNotAddUp() {
            chapter.add(new Tally(3, 1, 1, 0, 0, 0), 0, 5);
            assertViolation("do not add up");
        }

        @Test
        void countsFall() {
            chapter.add(new Tally(2, 1, 1, 0, 0, 0), 0, 10);
            chapter.add(new Tally(2, 2, 0, 0, 0, 0), 5, 15);
            assertFine();
            chapter.add(new Tally(2, 2, 0, 0, 0, 0), 20, 30);
            assertViolation("fell");
        }

        @Test
        void aRecordVanishes() {
            chapter.add(new Tally(2, 2, 0, 0, 0, 0), 0, 10);
            chapter.add(Tally.NO_RECORD, 20, 30);
            assertViolation("fell");
        }

        @Test
        void forgottenItemsStillCount() {
            chapter.compare(new Tally(2, 0, 1, 1, 1, 1), listed);
            chapter.compare(new Tally(3, 0, 1, 2, 2, 1), listed);
            assertFine();
        }

        @Test
        void theRecordDisagreesWithTheItems() {
            List<Tally> wrong = List.of(
                    new Tally(1, 0, 1, 0, 0, 1),
                    new Tally(4, 0, 1, 3, 3, 1),
                    new Tally(2, 1, 0, 1, 1, 1),
                    new Tally(3, 0, 2, 1, 1, 1),
                    new Tally(2, 0, 1, 1, 1, 0));
            wrong.forEach(record -> chapter.compare(record, listed));
            assertThat(chapter.violations()).hasSameSizeAs(wrong).allMatch(text -> text.contains("its items say"));
        }
    }

    @Test
    void aKindThatNeverSucceededIsNamed() {
        Counts counts = new Counts();
        counts.note("feed", 1);
        counts.note("acknowledge", 0);
        counts.count("bulk complete", new Outcome.Unknown("timeout"));
        assertThat(counts.never(List.of("feed", "acknowledge", "bulk complete")))
                .containsExactly("acknowledge", "bulk complete");
    }

    private void claimed(String id, boolean hold) {
        told(0, new Input.Submit(id, hold), TAKEN);
        told(10, new Input.Claim(id, 1), TAKEN);
    }

    private void report(long call, int attempt, Step step, Output answer) {
        told(call, new Input.Report(A, attempt, step), answer);
    }

    private void told(long call, Input input, Output answer) {
        chapter.add(Operation.answered("client", input, answer, call * MILLI, (call + 5) * MILLI));
    }

    private void unknown(long call, Input input) {
        chapter.add(Operation.unknown("client", input, call * MILLI));
    }

    private static Output ended(Status status, boolean hold) {
        return new Output.Ended(status, 1, AttemptModel.outcome(1), hold);
    }

    private void assertFine() {
        assertThat(chapter.violations()).isEmpty();
    }

    private void assertImpossible() {
        assertViolation("cannot be in any order");
    }

    private void assertViolation(String text) {
        assertThat(chapter.violations()).singleElement().asString().contains(text);
    }
}
