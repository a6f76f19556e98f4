package io.ringrift.agent.membership;

import io.ringrift.agent.config.keys.HostForm;

/**
 * Where a node's REST API answers. An attribute of a member, never its identity. Two are equal when they say the same, however it was written.
 *
 * @param host name or literal address, without brackets or zone
 * @param port 1-65535
 */
public record Address(String host, int port) {
    public Address {
        host = HostForm.plain(host);
    }

    /** The address that {@link #toString} wrote. */
    public static Address of(String text) {
        int colon = text.lastIndexOf(':');
        return new Address(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
    }

    /** {@code host:port}, a literal IPv6 address in brackets. */
    @Override
    public String toString() {
        return HostForm.inUrl(host) + ":" + port;
    }
}
