package io.ringrift.operator.agents;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.parsetools.RecordParser;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Follows the events of one agent: hands each on as it comes, and says when no more will. Lives on one event loop. */
public final class EventFollower {
    /** No event of an agent's is nearly as long. */
    private static final int LONGEST_LINE = 64 * 1024;

    private static final String NAME = "event:";
    private static final String DATA = "data:";

    private final AgentEndpoint endpoint;
    private final BiConsumer<String, String> event;
    private final Runnable over;
    private String name = "";
    private HttpClientResponse response;
    private long began;
    private boolean ended;

    /**
     * @param event takes the name of each event, which is leader, member, fallback, config or state, and its data
     * @param over is run once if the agent ended it, or could not be reached; not after {@link #close}
     */
    public EventFollower(AgentEndpoint endpoint, BiConsumer<String, String> event, Runnable over) {
        this.endpoint = endpoint;
        this.event = event;
        this.over = over;
    }

    public void open(Supplier<Future<HttpClientResponse>> events) {
        events.get().onSuccess(this::read).onFailure(why -> end());
    }

    /** How long it has been followed. */
    Duration age() {
        return Duration.ofNanos(response == null ? 0 : System.nanoTime() - began);
    }

    boolean isOf(AgentEndpoint other) {
        return endpoint.equals(other);
    }

    void close() {
        ended = true;
        if (response != null) {
            response.request().connection().close();
        }
    }

    private void end() {
        if (!ended) {
            ended = true;
            over.run();
        }
    }

    private void read(HttpClientResponse opened) {
        response = opened;
        began = System.nanoTime();
        // Before anything else: where nobody takes it, Vert.x logs that a connection was closed.
        opened.exceptionHandler(broken -> end());
        if (ended) {
            close();
            return;
        }
        RecordParser lines = RecordParser.newDelimited("\n").maxRecordSize(LONGEST_LINE);
        lines.handler(this::line);
        lines.exceptionHandler(tooLong -> {
            end();
            close();
        });
        opened.endHandler(end -> end());
        opened.handler(lines);
    }

    private void line(Buffer line) {
        String text = line.toString();
        if (ended) {
            return;
        }
        if (text.startsWith(NAME)) {
            name = text.substring(NAME.length()).strip();
        } else if (text.startsWith(DATA)) {
            // Agents write each event's data in one line.
            event.accept(name, text.substring(DATA.length()).strip());
        }
    }
}
