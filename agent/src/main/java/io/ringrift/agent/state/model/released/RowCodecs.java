package io.ringrift.agent.state.model.released;

import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.RowCodec;
import io.ringrift.agent.state.model.Cordon;
import io.ringrift.agent.state.model.Job;
import io.ringrift.agent.state.model.KeyValue;
import io.ringrift.agent.state.model.Lock;
import io.ringrift.agent.state.model.TypeRule;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The rows of snapshots 1 to 4, other than work items. Answers use the same layouts. */
public final class RowCodecs {
    public static final RowCodec<KeyValue> KEY = new RowCodec<>(
            (out, value) -> out.text(value.key()).bytes(value.value()).number(value.version()),
            in -> new KeyValue(in.text(), in.bytes(), in.counter()));

    public static final RowCodec<Job> JOB = new RowCodec<>(
            (out, job) -> {
                out.text(job.id()).text(job.node()).bytes(job.details()).constant(job.status());
                out.number(job.assignedMillis()).number(job.changedMillis()).bytes(job.outcome());
            },
            in -> new Job(
                    in.text(),
                    in.text(),
                    in.bytes(),
                    List.of(Job.Status.values()).get(in.tag(Job.Status.values().length, "status")),
                    in.number(),
                    in.number(),
                    in.bytes()));

    public static final RowCodec<Lock> PLAIN_LOCK = new RowCodec<>(
            RowCodecs::writePlain,
            in -> new Lock(in.text(), in.text(), in.counter(), in.number(), in.number(), Optional.empty()));

    public static final RowCodec<Lock> LOCK = new RowCodec<>(
            (out, lock) -> writePlain(out, lock).optional(lock.holder()),
            in -> new Lock(in.text(), in.text(), in.counter(), in.number(), in.number(), in.optionalText()));

    public static final RowCodec<TypeRule> TYPE_RULE = new RowCodec<>(
            (out, rule) -> out.text(rule.type()).optional(rule.limit()).flag(rule.paused()),
            in -> new TypeRule(in.text(), in.optionalNumber(), in.flag()));

    public static final RowCodec<Cordon> CORDON = new RowCodec<>(
            (out, cordon) -> out.text(cordon.node())
                    .text(cordon.owner())
                    .optional(cordon.reason())
                    .number(cordon.sinceMillis())
                    .optional(cordon.expiresMillis()),
            in -> new Cordon(in.text(), in.text(), in.optionalText(), in.number(), in.optionalNumber()));

    private RowCodecs() {}

    private static Encoder writePlain(Encoder out, Lock lock) throws IOException {
        return out.text(lock.name())
                .text(lock.owner())
                .number(lock.token())
                .number(lock.expiresMillis())
                .number(lock.ttlMillis());
    }
}
