package io.ringrift.agent.config.keys;

import java.net.InetAddress;

/**
 * One way to write each host, so that equal ones are equal as text: IPv6 addresses as RFC 5952 has them ({@code fd00::7}), IPv4 ones that
 * are mapped into IPv6 as IPv4. Names stay as they are. Looks nothing up.
 */
public final class HostForm {
    private static final int GROUPS = 8;

    private HostForm() {}

    /**
     * A host without brackets, and without a zone ({@code %eth0}), which means something on one machine only.
     *
     * @param host a name or a literal address, IPv6 with or without brackets
     */
    public static String plain(String host) {
        if (host.indexOf(':') < 0) {
            return host;
        }
        String bare = host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
        int zone = bare.indexOf('%');
        String address = zone < 0 ? bare : bare.substring(0, zone);
        try {
            return text(InetAddress.ofLiteral(address));
        } catch (IllegalArgumentException noAddress) {
            return address;
        }
    }

    /** An address as text, without its zone. */
    public static String text(InetAddress address) {
        byte[] bytes = address.getAddress();
        return bytes.length == 4 ? address.getHostAddress() : ipv6(bytes);
    }

    /** As it stands in URLs and before a port: IPv6 addresses in brackets. */
    public static String inUrl(String plain) {
        return plain.indexOf(':') < 0 ? plain : "[" + plain + "]";
    }

    /** Without leading zeros, and with :: for the first of the longest runs of two groups or more that are zero. */
    private static String ipv6(byte[] bytes) {
        int[] groups = new int[GROUPS];
        for (int i = 0; i < GROUPS; i++) {
            groups[i] = (bytes[2 * i] & 0xFF) << 8 | (bytes[2 * i + 1] & 0xFF);
        }
        int from = 0;
        int length = 1;
        for (int i = 0; i < GROUPS; i++) {
            int zeros = zeros(groups, i);
            if (zeros > length) {
                from = i;
                length = zeros;
            }
        }
        return length == 1
                ? text(groups, 0, GROUPS)
                : text(groups, 0, from) + "::" + text(groups, from + length, GROUPS);
    }

    private static int zeros(int[] groups, int from) {
        int end = from;
        while (end < GROUPS && groups[end] == 0) {
            end++;
        }
        return end - from;
    }

    private static String text(int[] groups, int from, int to) {
        StringBuilder text = new StringBuilder();
        for (int i = from; i < to; i++) {
            text.append(i == from ? "" : ":").append(Integer.toHexString(groups[i]));
        }
        return text.toString();
    }
}
