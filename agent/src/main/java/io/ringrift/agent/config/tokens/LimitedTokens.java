package io.ringrift.agent.config.tokens;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The limited tokens of a cluster. Each line of their text is a name and a query string, such as {@code gpu
 * role=worker&sha256=HASH&type=train}.
 *
 * @param ignored why lines were left out. One bad line must not hold up the revocation of another token.
 */
public record LimitedTokens(Map<String, LimitedToken> byHash, List<String> ignored) {
    public static final LimitedTokens NONE = new LimitedTokens(Map.of(), List.of());

    private static final String NAME = "[a-z0-9](?:-?[a-z0-9]){0,29}";
    private static final Pattern TOKEN = Pattern.compile("rrt_" + NAME + "_[0-9a-f]{64}");
    private static final Set<String> FIELDS = Set.of("role", "sha256", "type", "expires", "lease", "created");
    private static final int MAX_NAME = 30;
    private static final long DEFAULT_LEASE_SECONDS = 600;
    private static final long MAX_LEASE_SECONDS = 86_400;

    public static LimitedTokens parse(String text) {
        Map<String, LimitedToken> tokens = new HashMap<>();
        List<String> ignored = new ArrayList<>();
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            try {
                if (!lines.get(i).isBlank()) {
                    LimitedToken token = token(lines.get(i).strip().split("\\s+"));
                    tokens.put(token.sha256(), token);
                }
            } catch (BadLine bad) {
                ignored.add("line " + (i + 1) + " is ignored: " + bad.getMessage());
            } catch (IllegalArgumentException | DateTimeException unreadable) {
                // Their messages quote the line, into which somebody may have pasted a token.
                ignored.add("line " + (i + 1) + " is ignored: a time, a number or an escape cannot be read");
            }
        }
        return new LimitedTokens(Map.copyOf(tokens), List.copyOf(ignored));
    }

    /** Whether a bearer token is meant as a limited one, valid or not. */
    public static boolean isLimited(String presented) {
        return TOKEN.matcher(presented).matches();
    }

    /** The part of a limited token that its name does not give away. */
    public static String randomPart(String token) {
        return token.substring(token.lastIndexOf('_') + 1);
    }

    /** The places in a text that hold one of these tokens. */
    public Stream<MatchResult> findIn(String text) {
        return byHash.isEmpty()
                ? Stream.empty()
                : TOKEN.matcher(text)
                        .results()
                        .filter(match -> find(match.group()).isPresent());
    }

    /** The time of this lookup reveals nothing, because it depends only on the hash. */
    public Optional<LimitedToken> find(String presented) {
        return Optional.ofNullable(byHash.get(sha256(presented)));
    }

    /** Whether the token is still listed with the same rights, and has not expired. */
    public boolean isValid(LimitedToken token, Instant now) {
        return token.equals(byHash.get(token.sha256())) && !token.isExpired(now);
    }

    /** Whether a valid worker's token may use this node id. */
    public boolean ownsNode(String node, Instant now) {
        return byHash.values().stream()
                .anyMatch(token -> token.role() == LimitedToken.Role.WORKER
                        && node.startsWith(token.nodePrefix())
                        && !token.isExpired(now));
    }

    /** Lets the plugin see that an agent has taken a change. It computes the same from the Secret. */
    public String digest() {
        return sha256(String.join(",", new TreeSet<>(byHash.keySet()))).substring(0, 16);
    }

    private static LimitedToken token(String[] words) throws BadLine {
        require(
                words.length == 2 && words[0].length() <= MAX_NAME && words[0].matches(NAME),
                "it must be a name of 1 to 30 of a-z, 0-9 and single hyphens, a space, and the fields");
        Map<String, List<String>> fields = new HashMap<>();
        for (String pair : words[1].split("&")) {
            String[] parts = pair.split("=", 2);
            // An unknown field may be a restriction of a later version.
            require(
                    parts.length == 2 && FIELDS.contains(parts[0]),
                    "the fields are " + String.join(", ", new TreeSet<>(FIELDS)));
            fields.computeIfAbsent(parts[0], name -> new ArrayList<>()).add(URLDecoder.decode(parts[1], UTF_8));
        }
        String hash = single(fields, "sha256").orElse("");
        require(hash.matches("[0-9a-f]{64}"), "sha256 must be 64 hexadecimal digits");
        String word = single(fields, "role").orElse("");
        LimitedToken.Role role = Stream.of(LimitedToken.Role.values())
                .filter(known -> known.word().equals(word))
                .findFirst()
                .orElseThrow(() -> new BadLine("role must be worker, submit or read"));
        long lease = single(fields, "lease").map(Long::parseLong).orElse(DEFAULT_LEASE_SECONDS);
        require(lease >= 1 && lease <= MAX_LEASE_SECONDS, "lease must be 1 to " + MAX_LEASE_SECONDS + " seconds");
        return new LimitedToken(
                words[0],
                hash,
                role,
                Collections.unmodifiableSet(new TreeSet<>(fields.getOrDefault("type", List.of()))),
                single(fields, "expires").map(Instant::parse),
                Duration.ofSeconds(lease));
    }

    private static Optional<String> single(Map<String, List<String>> fields, String name) throws BadLine {
        List<String> values = fields.getOrDefault(name, List.of());
        require(values.size() <= 1, name + " may be given only once");
        return values.stream().findFirst();
    }

    private static void require(boolean holds, String rule) throws BadLine {
        if (!holds) {
            throw new BadLine(rule);
        }
    }

    private static String sha256(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    private static final class BadLine extends Exception {
        BadLine(String rule) {
            super(rule);
        }
    }
}
