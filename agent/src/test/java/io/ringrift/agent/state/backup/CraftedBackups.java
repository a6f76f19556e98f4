package io.ringrift.agent.state.backup;

import static io.ringrift.agent.state.Replica.json;

import io.ringrift.agent.state.Replica;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.KeyValue;
import io.ringrift.agent.state.model.released.RowCodecs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Backups with a right checksum that no small agent could have made. */
public final class CraftedBackups {
    private static final int PENDING = 0;
    private static final int RUNNING = 2;
    private static final Encoder.Part NO_KEYS = out -> out.number(0).number(0);
    private static final Encoder.Part NO_WORK = NO_KEYS;

    private CraftedBackups() {}

    /** Keys with a value of one digit. */
    public static byte[] tinyKeys(int count) {
        return keys(count, () -> json("1"));
    }

    /** Keys with values of this length that do not compress. */
    public static byte[] noise(int count, int length) {
        Random random = new Random(1);
        return keys(count, () -> {
            byte[] value = new byte[length];
            random.nextBytes(value);
            return value;
        });
    }

    /** Keys with values of this length that compress a thousand times. */
    public static byte[] zeros(int count, int length) {
        return keys(count, () -> new byte[length]);
    }

    /** Work items that each have another type, and depend on so many ids that are not there. */
    public static byte[] work(int count, int dependencies) {
        return work(
                count,
                i -> item(
                        "w" + i,
                        i,
                        PENDING,
                        Optional.empty(),
                        IntStream.range(0, dependencies)
                                .mapToObj(other -> Integer.toString(i * dependencies + other, 36))
                                .toList()));
    }

    /** The state's estimate does not count the claimant, and Java keeps these two bytes of UTF-8 in two bytes. */
    public static byte[] longClaimants(int count) {
        Optional<String> claimant = Optional.of("a".repeat(500_000) + "\u0416");
        return work(count, i -> item("w" + i, i, PENDING, claimant, List.of()));
    }

    /** Each is refused as damaged, whatever memory an agent has. */
    public static Map<String, byte[]> malformed() {
        Encoder.Part empty = out -> out.encoded(new byte[30 << 20]);
        return Map.of(
                "millions of nodes that are down",
                packed(out -> empty.write(out.tag(1).number(0).tag(0).number(0).number(30 << 20))),
                "more keys than follow",
                backup(out -> out.number(0).number(1L << 40), NO_WORK),
                "a value of gigabytes",
                backup(out -> out.number(0).number(1).text("k").number(Integer.MAX_VALUE), NO_WORK),
                "millions of dependencies",
                work(1, i -> item("w", 1, PENDING, Optional.empty(), Collections.nCopies(5_000_000, ""))),
                "the same dependency twice",
                work(1, i -> item("w", 1, PENDING, Optional.empty(), List.of("a", "a"))),
                "the same work item twice",
                work(2, i -> item("w", i, PENDING, Optional.empty(), List.of())),
                "the same sequence twice",
                work(2, i -> item("w" + i, 1, PENDING, Optional.empty(), List.of())),
                "running work that nobody holds",
                work(1, i -> item("w", 1, RUNNING, Optional.empty(), List.of())),
                "a version beyond 2^53",
                backup(out -> out.number(1L << 53).number(0), NO_WORK));
    }

    private static byte[] keys(int count, Supplier<byte[]> value) {
        return backup(
                out -> {
                    out.number(0).number(count);
                    for (int i = 0; i < count; i++) {
                        RowCodecs.KEY.write(out, new KeyValue("k" + i, value.get(), 1));
                    }
                },
                NO_WORK);
    }

    private static byte[] work(int count, IntFunction<Encoder.Part> item) {
        return backup(NO_KEYS, out -> {
            out.number(count).number(count);
            for (int i = 0; i < count; i++) {
                item.apply(i).write(out);
            }
        });
    }

    /** In snapshot version 2, which is frozen. */
    private static Encoder.Part item(
            String id, long sequence, int status, Optional<String> claimant, List<String> dependsOn) {
        return out -> {
            out.text(id)
                    .text(id)
                    .bytes(json("{}"))
                    .number(50)
                    .number(3)
                    .number(60_000)
                    .number(sequence)
                    .number(0);
            out.tag(status).number(0).optional(claimant).number(0).number(0).bytes(Replica.NOTHING);
            out.number(0)
                    .number(0)
                    .number(0)
                    .texts(dependsOn)
                    .number(0)
                    .tag(0)
                    .tag(0)
                    .bytes(Replica.NOTHING);
        };
    }

    private static byte[] backup(Encoder.Part keys, Encoder.Part work) {
        return packed(out -> {
            // The head has no leader, time, answers or restore, and the usual limit.
            out.tag(2).encoded(new byte[8]).number(Budget.MAX_BYTES).tag(0);
            keys.write(out);
            work.write(out);
            out.encoded(new byte[3]); // There are no jobs and no locks.
        });
    }

    private static byte[] packed(Encoder.Part content) {
        try {
            return Replica.backup(new Backup(out -> () -> {
                content.write(out);
                return false;
            }));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
