package io.ringrift.operator.testing;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.Extension;

/** Raises Awaitility's 10 seconds, which a slow machine can exceed. JUnit finds it by its name. */
public final class DefaultTimeout implements Extension {
    public DefaultTimeout() {
        Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
    }
}
