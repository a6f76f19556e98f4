package io.ringrift.client;

import java.lang.System.Logger.Level;
import java.util.Optional;

/** Reads the token for each request, and keeps the last one while its file is missing or empty. */
final class TokenReader {
    private final Settings settings;
    private Optional<String> last = Optional.empty();
    private boolean isStale;

    TokenReader(Settings settings) {
        this.settings = settings;
    }

    /** @throws ConfigurationException the file cannot be read, and never could */
    synchronized Optional<String> read() {
        String problem;
        try {
            Optional<String> token = settings.credential();
            if (token.isPresent() || last.isEmpty()) {
                last = token;
                isStale = false;
                return token;
            }
            problem = Settings.TOKEN_FILE + "=" + settings.tokenFile().orElseThrow() + " is empty";
        } catch (ConfigurationException unreadable) {
            if (last.isEmpty()) {
                throw unreadable;
            }
            problem = unreadable.getMessage();
        }
        if (!isStale) {
            Log.write(Level.WARNING, problem + ". Using the previous token until the file can be read.");
        }
        isStale = true;
        return last;
    }
}
