package io.ringrift.operator.secrets;

import io.ringrift.operator.model.Labels;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The tokens that agents accept. Users change the credential at any moment and kubelets deliver it at different times,
 * so agents and workloads send the first token of this ring, which only the operator changes.
 *
 * @param tokens at least one; secret
 * @param revision rises with each change. It is the time of the change in seconds, so a new Secret repeats no number
 * @param fulfilled the last request to revoke the old tokens that was carried out
 */
public record TokenRing(List<String> tokens, long revision, Optional<String> fulfilled) {
    /** The key of the ring's Secret that agents read. Workloads read {@link ClusterSecrets#TOKEN}. */
    public static final String KEY = "ring";

    /** Agents refuse a larger ring. */
    static final int MAX_TOKENS = 16;

    private static final String FULFILLED = Labels.PREFIX + "revoked";
    private static final Pattern TOKEN = Pattern.compile("[!-~]{16,4096}");
    private static final Pattern REVISION = Pattern.compile("(?m)^revision ([0-9]{1,12})$");

    public TokenRing {
        tokens = List.copyOf(tokens);
    }

    /** Whether agents take this text as a token. */
    static boolean isToken(String text) {
        return TOKEN.matcher(text).matches();
    }

    /** Skips lines that were damaged by hand, which agents would refuse. Empty if no token is left. */
    static Optional<TokenRing> read(String text, Map<String, String> annotations) {
        List<String> tokens = text.lines()
                .filter(TokenRing::isToken)
                .distinct()
                .limit(MAX_TOKENS)
                .toList();
        Matcher numbered = REVISION.matcher(text);
        long revision = numbered.find() ? Long.parseLong(numbered.group(1)) : 0;
        return tokens.isEmpty()
                ? Optional.empty()
                : Optional.of(new TokenRing(tokens, revision, Optional.ofNullable(annotations.get(FULFILLED))));
    }

    /** The token that everybody sends. */
    String first() {
        return tokens.getFirst();
    }

    public Instant changed() {
        return Instant.ofEpochSecond(revision);
    }

    TokenRing with(List<String> others, Instant now) {
        return new TokenRing(others, Math.max(revision + 1, now.getEpochSecond()), fulfilled);
    }

    TokenRing fulfilling(Optional<String> request) {
        return new TokenRing(tokens, revision, request);
    }

    Map<String, String> data() {
        return Map.of(
                ClusterSecrets.TOKEN, first(), KEY, "revision " + revision + "\n" + String.join("\n", tokens) + "\n");
    }

    Map<String, String> annotations() {
        return fulfilled.map(request -> Map.of(FULFILLED, request)).orElse(Map.of());
    }

    @Override
    public String toString() {
        return "TokenRing[" + tokens.size() + " tokens, revision " + revision + "]";
    }
}
