package io.ringrift.agent.history.programs;

import io.ringrift.agent.history.programs.WitnessEntry.Guard;
import java.util.Arrays;
import java.util.List;

/** A way in which users write a program. The code is in {@link JavaPrograms} and clients/python/tests/history. */
public enum Shape {
    PYTHON_LOOP,
    PYTHON_TO_THREAD,
    PYTHON_EXECUTOR,
    PYTHON_SUBPROCESS,
    PYTHON_RAISES,
    PYTHON_SLEEPS,
    PYTHON_COROUTINE,
    PYTHON_TWO_PROCESSES,
    PYTHON_FENCED,
    PYTHON_UVICORN,
    PYTHON_GUNICORN,
    PYTHON_DJANGO,
    PYTHON_DAEMON_THREAD,
    PYTHON_WAIT_FOR,
    PYTHON_LOGGING,
    PYTHON_STALL,
    /** This is a fault, and so has no turn among the others. */
    PYTHON_KEEPS_FAILING,
    JAVA_LOOP,
    JAVA_EXECUTOR,
    JAVA_SUBPROCESS,
    JAVA_THROWS,
    JAVA_FENCED,
    COMMAND_LEAD,
    COMMAND_FENCED,
    PYTHON_THREADS_LOCK,
    PYTHON_TASKS_LOCK,
    JAVA_THREADS_LOCK,
    COMMAND_LOCK;

    public static List<Shape> under(Guard guard) {
        return Arrays.stream(values())
                .filter(shape -> shape.guard() == guard && shape != PYTHON_KEEPS_FAILING)
                .toList();
    }

    public Guard guard() {
        return name().endsWith("_LOCK") ? Guard.LOCK : Guard.LEAD;
    }

    boolean isFenced() {
        return name().endsWith("_FENCED");
    }
}
