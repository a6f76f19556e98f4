package io.ringrift.client;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Records the client's log until it is closed. */
final class Logged implements AutoCloseable {
    private final Logger logger = Logger.getLogger("io.ringrift.client");
    private final List<LogRecord> lines = new CopyOnWriteArrayList<>();

    Logged() {
        logger.setFilter(lines::add);
    }

    List<LogRecord> with(String text) {
        return lines.stream().filter(line -> line.getMessage().contains(text)).toList();
    }

    @Override
    public void close() {
        logger.setFilter(null);
    }
}
