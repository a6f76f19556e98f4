package io.ringrift.agent.http;

import java.util.regex.Pattern;

/**
 * The values of {@code Host} that no web page can bring about. A page can make its own public name resolve to loopback,
 * and then read the answers. It cannot do so with an address, or with a name that public DNS does not have.
 */
final class LocalNames {
    static final String ALLOWED =
            "an IP address, a name without a dot, or a name that ends with .localhost or .internal";

    private static final String ADDRESS = "\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+(%[\\w.-]+)?]";
    private static final String NAME = "([\\w-]+|[\\w.-]+\\.(localhost|internal))\\.?";
    private static final Pattern HOST = Pattern.compile("(?i)(" + ADDRESS + "|" + NAME + ")(:\\d*)?");

    private LocalNames() {}

    static boolean includes(String host) {
        return HOST.matcher(host).matches();
    }
}
