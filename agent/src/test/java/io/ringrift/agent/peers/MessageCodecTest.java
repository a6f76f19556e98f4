package io.ringrift.agent.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.config.MembershipMode;
import io.ringrift.agent.coordinator.Message;
import io.ringrift.agent.coordinator.Message.Body;
import io.ringrift.agent.election.Leadership.Source;
import io.ringrift.agent.election.bully.BullyMessage;
import io.ringrift.agent.state.model.EntryKinds;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class MessageCodecTest {
    static Stream<Message> messages() {
        return Messages.ofEveryKind();
    }

    @ParameterizedTest
    @MethodSource("messages")
    void readsWhatItWrites(Message message) {
        JsonObject sent = new JsonObject(MessageCodec.encode(message).encode());
        assertThat(MessageCodec.decode(sent)).contains(message);
    }

    @ParameterizedTest
    @MethodSource("messages")
    void passesOverWhatItDoesNotKnow(Message message) {
        JsonObject newer = MessageCodec.encode(message).put("colour", "blue");
        newer.getJsonObject("from").put("zone", new JsonArray());
        assertThat(MessageCodec.decode(newer)).contains(message);
    }

    /** A newer agent lives, whatever it runs and says; and what it says is never taken for a promise, a vote or a leader that voids another's lease. */
    @Test
    void readsTheMostCautiousOfWhatIsKnownWhereAConstantIsNot() {
        JsonObject newer = MessageCodec.encode(Messages.with(new Body.Noted())).put("type", "census");
        JsonObject from = newer.getJsonObject("from");
        from.put("modes", new JsonObject().put("membership", "rumour").put("consensus", "paxos"));
        from.getJsonObject("election").put("source", "paxos");

        Message read = MessageCodec.decode(newer).orElseThrow();

        assertThat(read.body()).isEqualTo(new Body.Hello());
        assertThat(read.from().modes().membership()).isEqualTo(MembershipMode.HYBRID);
        assertThat(read.from().modes().consensus()).isEqualTo(ConsensusMode.HYBRID);
        assertThat(read.from().election().source()).isEqualTo(Source.BULLY);
        assertThat(bodyOfNewer(new BullyMessage.ElectionAnswer(1, BullyMessage.Vote.GO), "vote"))
                .isEqualTo(new BullyMessage.ElectionAnswer(1, BullyMessage.Vote.ABSTAIN));
        assertThat(bodyOfNewer(new BullyMessage.Acknowledgement(1, 1, BullyMessage.Outcome.ACCEPTED), "outcome"))
                .isEqualTo(new BullyMessage.Acknowledgement(1, 1, BullyMessage.Outcome.ABSTAIN));
        assertThat(bodyOfNewer(new BullyMessage.Coordinator(1, 0, Source.RAFT), "source"))
                .isEqualTo(new BullyMessage.Coordinator(1, 0, Source.BULLY));
        assertThat(bodyOfNewer(new BullyMessage.Heartbeat(1, 1, Source.BULLY), "source"))
                .isEqualTo(new BullyMessage.Heartbeat(1, 1, Source.RAFT));
    }

    private static BullyMessage bodyOfNewer(BullyMessage message, String field) {
        JsonObject newer =
                MessageCodec.encode(Messages.with(new Body.Bully(message))).put(field, "by-lot");
        return ((Body.Bully) MessageCodec.decode(newer).orElseThrow().body()).message();
    }

    @Test
    void aSenderThatDoesNotSayWhatItReadsIsTooOldAndStillAMember() {
        Message message = Messages.with(new Body.Noted());
        JsonObject json = MessageCodec.encode(message);
        json.getJsonObject("from").put("raft", JsonObject.of("incarnation", 1, "holds", true));

        Message.Sender sender = MessageCodec.decode(json).orElseThrow().from();

        assertThat(sender.raft().tooOld()).isTrue();
        assertThat(sender.election()).isEqualTo(message.from().election());
    }

    @Test
    void aSenderIsTooOldIfItReadsLessThanTheLastRelease() {
        assertThat(isTooOld(EntryKinds.READ_BY_ALL - 1)).isTrue();
        assertThat(isTooOld(EntryKinds.READ_BY_ALL)).isFalse();
        assertThat(isTooOld(EntryKinds.HIGHEST_READ + 1)).isFalse();
    }

    private static boolean isTooOld(int reads) {
        JsonObject json = MessageCodec.encode(Messages.with(new Body.Noted()));
        put(json, "from.raft.reads", reads);
        return MessageCodec.decode(json).orElseThrow().from().raft().tooOld();
    }

    @Test
    void everyFieldOfTheSenderIsNeededAndBounded() {
        for (String path : List.of(
                "cluster",
                "from",
                "to",
                "type",
                "from.node",
                "from.instance",
                "from.incarnation",
                "from.ports",
                "from.ports.http",
                "from.modes.membership",
                "from.election.epoch",
                "from.election.fresh")) {
            for (Object value : java.util.Arrays.asList(null, new JsonArray(), "\u0000", "x".repeat(300))) {
                JsonObject json = MessageCodec.encode(Messages.with(new Body.Noted()));
                put(json, path, value);
                assertThat(MessageCodec.decode(json)).as("%s = %s", path, value).isEmpty();
            }
        }
    }

    @Test
    void tooManyHintsAreNoMessage() {
        JsonArray hints = new JsonArray();
        for (int i = 0; i < 257; i++) {
            hints.add(new JsonObject().put("node", "n" + i).put("host", "h").put("port", 1));
        }
        JsonObject json = MessageCodec.encode(Messages.with(new Body.Noted()))
                .put("type", "poll-answer")
                .put("view_hash", "")
                .put("members", hints);
        assertThat(MessageCodec.decode(json)).isEmpty();
        hints.remove(0);
        assertThat(MessageCodec.decode(json)).isPresent();
    }

    private static void put(JsonObject json, String path, Object value) {
        String[] names = path.split("\\.");
        JsonObject object = json;
        for (int i = 0; i < names.length - 1; i++) {
            object = object.getJsonObject(names[i]);
        }
        object.put(names[names.length - 1], value);
    }
}
