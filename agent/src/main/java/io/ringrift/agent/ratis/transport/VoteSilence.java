package io.ringrift.agent.ratis.transport;

import java.util.List;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;

/** A field of ours in Ratis' answer to a candidate: for how many nanoseconds the voter has had no contact with a leader. Earlier versions skip it. */
final class VoteSilence {
    /** Far above the numbers that Ratis uses. */
    private static final int FIELD = 1_000;

    private VoteSilence() {}

    static RequestVoteReplyProto add(RequestVoteReplyProto vote, long nanos) {
        UnknownFieldSet.Field field =
                UnknownFieldSet.Field.newBuilder().addVarint(nanos).build();
        return vote.toBuilder()
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(FIELD, field).build())
                .build();
    }

    /** Returns 0 if the voter does not say. */
    static long of(RequestVoteReplyProto vote) {
        List<Long> values = vote.getUnknownFields().getField(FIELD).getVarintList();
        return values.isEmpty() ? 0 : values.getLast();
    }
}
