package io.ringrift.agent.ratis.settings;

import java.lang.reflect.Field;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongFunction;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;

/**
 * Gives Ratis election timeouts that change while it runs. They decide when a follower runs for election,
 * how long a candidate waits for votes, and when a leader steps down. Ratis reads its settings only once and has no way
 * to change them, so this changes two private fields. Thread-safe.
 */
public final class VariableTimeouts implements DivisionProperties {
    /** Ratis reads the minimum and then the maximum, and its thread would die if the second were the lower one. */
    private static final ThreadLocal<TimeDuration> LAST_MIN = new ThreadLocal<>();

    private final DivisionProperties fixed;
    private final LongFunction<Duration> shortest;

    private VariableTimeouts(DivisionProperties fixed, LongFunction<Duration> shortest) {
        this.fixed = fixed;
        this.shortest = shortest;
    }

    /**
     * Call this before the server starts.
     *
     * @param shortest the shortest election timeout at a time of {@link System#nanoTime}
     */
    public static void install(RaftServer.Division division, LongFunction<Duration> shortest) {
        try {
            field(division, "divisionProperties").set(division, new VariableTimeouts(division.properties(), shortest));
            // The first election would have fixed timeouts of its own.
            ((AtomicBoolean) field(division, "firstElectionSinceStartup").get(division)).set(false);
        } catch (ReflectiveOperationException otherVersion) {
            throw new LinkageError("this version of Ratis keeps its timeouts elsewhere", otherVersion);
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    @Override
    public TimeDuration minRpcTimeout() {
        TimeDuration min = current();
        LAST_MIN.set(min);
        return min;
    }

    @Override
    public TimeDuration maxRpcTimeout() {
        TimeDuration max = current().multiply(2);
        TimeDuration min = LAST_MIN.get();
        LAST_MIN.remove();
        return min != null && min.compareTo(max) > 0 ? min : max;
    }

    @Override
    public TimeDuration rpcSleepTime() {
        return fixed.rpcSleepTime();
    }

    @Override
    public TimeDuration rpcSlownessTimeout() {
        return fixed.rpcSlownessTimeout();
    }

    private TimeDuration current() {
        return TimeDuration.valueOf(shortest.apply(System.nanoTime()).toMillis(), TimeUnit.MILLISECONDS);
    }
}
