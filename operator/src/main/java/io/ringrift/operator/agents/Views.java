package io.ringrift.operator.agents;

import io.ringrift.operator.observation.AgentReport;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Agents that agree hold equal views, so each view is kept once: a thousand agents that each name a thousand members would else be a
 * million entries. Lives on one event loop.
 */
final class Views {
    /** Agents that disagree come to agree soon. */
    private static final int MOST = 8;

    private final Map<String, Map<String, String>> byHash = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Map<String, String>> eldest) {
            return size() > MOST;
        }
    };

    /** The same report, with a view that others share where it is equal to theirs. */
    AgentReport shared(AgentReport report) {
        Map<String, String> known = byHash.remove(report.viewHash());
        Map<String, String> shared = report.view().equals(known) ? known : report.view();
        // The last in use is the last to be forgotten.
        byHash.put(report.viewHash(), shared);
        return report.withView(shared);
    }
}
