package io.ringrift.agent.network;

import io.ringrift.agent.config.keys.HostForm;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** This machine's addresses as they are now. */
public final class OwnAddresses {
    private OwnAddresses() {}

    /** Those that another machine may reach: IPv4 first, and those of the network interface that was there first. */
    static List<InetAddress> reachable() {
        return interfaces()
                .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                .flatMap(OwnAddresses::reachable)
                .sorted(Comparator.comparing(address -> !(address instanceof Inet4Address)))
                .toList();
    }

    /**
     * The literal addresses, of both families, of the network interface that a host is on, its own first; the host as it is where no interface has it.
     * Blocks on name servers where it is a name.
     */
    public static List<String> around(String host) {
        List<InetAddress> own = resolved(host).stream()
                .filter(address -> interfaces().anyMatch(each -> has(each, address)))
                .toList();
        if (own.isEmpty()) {
            return List.of(host);
        }
        Stream<InetAddress> beside =
                interfaces().filter(each -> has(each, own.getFirst())).flatMap(OwnAddresses::reachable);
        return Stream.concat(own.stream(), beside)
                .map(HostForm::text)
                .distinct()
                .toList();
    }

    /** For example 127.0.0.1 and ::1. */
    public static List<String> loopbacks() {
        boolean six = interfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .anyMatch(address -> address instanceof Inet6Address && address.isLoopbackAddress());
        return six ? List.of("127.0.0.1", "::1") : List.of("127.0.0.1");
    }

    /** Whether it can be told to another machine. */
    static boolean isReachable(InetAddress address) {
        return !address.isAnyLocalAddress() && !address.isLoopbackAddress() && !address.isLinkLocalAddress();
    }

    private static List<InetAddress> resolved(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException unknown) {
            return List.of();
        }
    }

    private static boolean has(NetworkInterface one, InetAddress address) {
        return one.inetAddresses().anyMatch(address::equals);
    }

    private static Stream<InetAddress> reachable(NetworkInterface one) {
        return one.inetAddresses().filter(OwnAddresses::isReachable);
    }

    private static Stream<NetworkInterface> interfaces() {
        try {
            return NetworkInterface.networkInterfaces().filter(OwnAddresses::isUp);
        } catch (SocketException none) {
            return Stream.of();
        }
    }

    private static boolean isUp(NetworkInterface candidate) {
        try {
            return candidate.isUp();
        } catch (SocketException gone) {
            return false;
        }
    }
}
