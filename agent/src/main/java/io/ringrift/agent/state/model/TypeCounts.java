package io.ringrift.agent.state.model;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.model.released.RowCodecs;
import java.io.IOException;
import java.util.List;

/**
 * The work of one type, counted.
 *
 * @param byStatus in the order of {@link WorkItem.Status}
 * @param claimable the pending items that wait neither for a time nor for other work; the rule is not considered
 * @param oldestMillis the longest time that one of those has been pending; 0 if there is none
 */
public record TypeCounts(TypeRule rule, List<Long> byStatus, long claimable, long oldestMillis) {
    public String type() {
        return rule.type();
    }

    public long count(WorkItem.Status status) {
        return byStatus.get(List.of(WorkItem.Status.values()).indexOf(status));
    }

    /** The pending items that wait for a time or for other work. */
    public long notYet() {
        return count(WorkItem.Status.PENDING) - claimable;
    }

    public long held() {
        return count(WorkItem.Status.CLAIMED) + count(WorkItem.Status.RUNNING);
    }

    public void write(Encoder out) throws IOException {
        RowCodecs.TYPE_RULE.write(out, rule);
        out.many(byStatus, Encoder::number).number(claimable).number(oldestMillis);
    }

    public static TypeCounts read(Decoder in) throws IOException {
        return new TypeCounts(RowCodecs.TYPE_RULE.read(in), in.many(Decoder::number), in.number(), in.number());
    }
}
