package io.ringrift.operator.podupdate.io;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** When something was asked of a pod, by the pod's uid or name. Bounded: what is forgotten is asked once more. Thread-safe. */
final class AskedPods {
    private static final int MOST_REMEMBERED = 2_000;

    private final Map<String, Instant> asked = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Instant> eldest) {
            return size() > MOST_REMEMBERED;
        }
    };

    synchronized Optional<Instant> when(String uid) {
        return Optional.ofNullable(asked.get(uid));
    }

    synchronized void forget(String uid) {
        asked.remove(uid);
    }

    synchronized void remember(String uid, Instant now) {
        asked.put(uid, now);
    }
}
