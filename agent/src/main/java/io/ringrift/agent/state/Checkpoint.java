package io.ringrift.agent.state;

import io.ringrift.agent.state.finished.FinishedItem;
import java.util.List;

/**
 * A snapshot for a voter's own disk. It names the files of finished work instead of repeating their rows.
 *
 * @param finished their rows must be in files before the content is written
 */
public record Checkpoint(List<FinishedItem> finished, Snapshot content) {}
