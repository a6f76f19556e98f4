package io.ringrift.client;

import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/**
 * The HTTP proxy through which agents are reached.
 *
 * @param login the user and the password, with a colon between them
 */
record HttpProxy(String host, int port, Optional<String> login) {
    static final String VARIABLE = "RINGRIFT_PROXY";

    private static final int DEFAULT_PORT = 80;
    private static final int LOGIN_REQUIRED = 407;

    /** @throws ConfigurationException it is no address of a proxy */
    static HttpProxy of(String url) {
        try {
            URI uri = new URI(url);
            if ("http".equals(uri.getScheme()) && uri.getHost() != null && uri.getPort() < 65_536) {
                return new HttpProxy(
                        uri.getHost(),
                        uri.getPort() < 0 ? DEFAULT_PORT : uri.getPort(),
                        Optional.ofNullable(uri.getUserInfo()));
            }
        } catch (URISyntaxException showsThePassword) {
            // It is refused below, without this cause.
        }
        throw new ConfigurationException(VARIABLE + "=" + url.replaceFirst("^(\\w+://)?.*@", "$1")
                + ": must be http://HOST:PORT or http://USER:PASSWORD@HOST:PORT");
    }

    /** Further sentences for an answer with this status; empty for most. */
    static String advice(int status) {
        return status == LOGIN_REQUIRED
                ? " Put USER:PASSWORD@ into " + VARIABLE + ". For an https address, Java also needs"
                        + " -Djdk.http.auth.tunneling.disabledSchemes= (empty)."
                : "";
    }

    ProxySelector selector() {
        return ProxySelector.of(InetSocketAddress.createUnresolved(host, port));
    }

    Optional<String> authorization() {
        return login.map(text -> "Basic " + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public String toString() {
        return VARIABLE + "=http://" + host + ":" + port;
    }
}
