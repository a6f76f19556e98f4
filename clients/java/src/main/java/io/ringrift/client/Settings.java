package io.ringrift.client;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The addresses of agents, the credential, and in whose name the client acts.
 *
 * @param urls of agents, at least one, without a slash at the end
 * @param token the cluster's credential
 * @param tokenFile a file that holds it, which comes before {@code token}: where it is replaced, the other is of the past
 * @param nodeId the member on whose behalf work is done; empty: to be asked of the agent
 * @param epoch under which this process acts for the cluster
 * @param proxy through which agents are reached
 */
record Settings(
        List<String> urls,
        Optional<String> token,
        Optional<Path> tokenFile,
        Optional<String> nodeId,
        Optional<Long> epoch,
        Optional<HttpProxy> proxy) {
    static final String URL = "RINGRIFT_URL";
    static final String TOKEN = "RINGRIFT_CLUSTER_AUTH_TOKEN";
    static final String TOKEN_FILE = "RINGRIFT_CLUSTER_AUTH_TOKEN_FILE";
    static final String NODE_ID = "RINGRIFT_NODE_ID";
    static final String EPOCH = "RINGRIFT_EPOCH";

    private static final String DEFAULT_URL = "http://127.0.0.1:8770";
    private static final Pattern NODE = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");
    private static final Set<String> LOOPBACK = Set.of("127.0.0.1", "[::1]", "localhost");
    private static final Path KERNEL_HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    /** @throws ConfigurationException where a variable cannot be used */
    static Settings of(Map<String, String> environment) {
        Optional<String> nodeId = variable(environment, NODE_ID);
        nodeId.filter(id -> !NODE.matcher(id).matches()).ifPresent(id -> {
            throw new ConfigurationException(
                    NODE_ID + "=" + id
                            + ": must be a node name: 1 to 63 characters of a-z, 0-9 and -, beginning and ending with a letter or digit");
        });
        Optional<String> epoch = variable(environment, EPOCH);
        epoch.filter(number -> !NUMBER.matcher(number).matches()).ifPresent(number -> {
            throw new ConfigurationException(EPOCH + "=" + number + ": must be a leader's epoch number, or unset");
        });
        return new Settings(
                urls(variable(environment, URL).orElse(DEFAULT_URL)),
                variable(environment, TOKEN),
                variable(environment, TOKEN_FILE).map(Path::of),
                nodeId,
                epoch.map(Long::valueOf),
                variable(environment, HttpProxy.VARIABLE).map(HttpProxy::of));
    }

    static Optional<String> variable(Map<String, String> environment, String name) {
        return Optional.ofNullable(environment.get(name)).map(String::strip).filter(value -> !value.isEmpty());
    }

    private static List<String> urls(String text) {
        List<String> urls = Arrays.stream(text.split(","))
                .map(url -> url.strip().replaceAll("/+$", ""))
                .filter(url -> !url.isEmpty())
                .toList();
        if (urls.isEmpty()) {
            throw new ConfigurationException(
                    URL + "=" + text + ": contains no URL; expected one such as " + DEFAULT_URL);
        }
        for (String url : urls) {
            if (!isUsable(url)) {
                throw new ConfigurationException(URL + "=" + text + ": " + url
                        + " is not a valid agent URL; expected a URL such as " + DEFAULT_URL
                        + ", or a comma-separated list");
            }
        }
        return urls;
    }

    private static boolean isUsable(String url) {
        try {
            URI uri = new URI(url);
            return ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))
                    && uri.getHost() != null
                    && uri.getPort() != 0
                    && uri.getPort() < 65_536;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    /** The settings for only the first agent, through this proxy. */
    Settings firstAgent(Optional<HttpProxy> through) {
        return new Settings(urls.subList(0, 1), token, tokenFile, nodeId, epoch, through);
    }

    /** The credential as it is at this moment. */
    Optional<String> credential() {
        return tokenFile.isEmpty() ? token : tokenFile.map(Settings::read).filter(content -> !content.isEmpty());
    }

    private static String read(Path file) {
        try {
            // Windows tools write a byte-order mark.
            return Files.readString(file).replace("\uFEFF", "").strip();
        } catch (CharacterCodingException e) {
            throw new ConfigurationException(TOKEN_FILE + "=" + file + " is not UTF-8 text. Save it as UTF-8", e);
        } catch (IOException e) {
            throw new ConfigurationException(
                    TOKEN_FILE + "=" + file + " cannot be read (" + e
                            + "); it must name a file that contains the cluster's token",
                    e);
        }
    }

    /** Whether the agent runs where this process does: its node is ours. */
    boolean besideTheAgent() {
        return urls.stream().allMatch(url -> LOOPBACK.contains(URI.create(url).getHost()));
    }

    /** This machine as a node id, in the way that an agent without one calls itself. */
    static String hostName() {
        String name;
        try {
            name = Files.readString(KERNEL_HOST_NAME);
        } catch (IOException otherSystem) {
            name = System.getenv().getOrDefault("HOSTNAME", "");
        }
        String label = name.strip().split("\\.", 2)[0].toLowerCase(Locale.ROOT);
        return NODE.matcher(label).matches() ? label : "unnamed";
    }
}
