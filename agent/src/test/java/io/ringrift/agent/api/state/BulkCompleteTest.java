package io.ringrift.agent.api.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.state.model.Answer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import org.junit.jupiter.api.Test;

class BulkCompleteTest {
    private static final Future<Answer> DONE = Future.succeededFuture(new Answer.Done());

    private static Future<Answer> failed(ErrorCode code) {
        return Future.failedFuture(new ApiException(code, "Refused."));
    }

    private static ErrorCode codeOf(Future<Answer> first, Future<Answer> second) {
        return ((ApiException) BulkComplete.allOf(List.of(first, second)).cause()).code();
    }

    @Test
    void saysThatNothingWasAppliedOnlyIfThatHoldsForEveryItem() {
        Future<Answer> overloaded = failed(ErrorCode.OVERLOADED);
        assertThat(codeOf(overloaded, overloaded)).isEqualTo(ErrorCode.OVERLOADED);
        assertThat(codeOf(DONE, overloaded)).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
        assertThat(codeOf(overloaded, failed(ErrorCode.OUTCOME_UNKNOWN))).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
        assertThat(codeOf(DONE, failed(ErrorCode.FORBIDDEN))).isEqualTo(ErrorCode.FORBIDDEN);
    }

    @Test
    void waitsForAnItemThatMayStillBeCompleted() {
        Future<Answer> underWay = Promise.<Answer>promise().future();
        assertThat(BulkComplete.allOf(List.of(failed(ErrorCode.NO_QUORUM), underWay))
                        .isComplete())
                .isFalse();
    }
}
