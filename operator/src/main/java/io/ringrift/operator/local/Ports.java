package io.ringrift.operator.local;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.OptionalInt;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** A range of ports on loopback. Each member has its own, because macOS has only one loopback address. */
record Ports(int first) {
    static final String HOST = "127.0.0.1";
    static final int MAX_MEMBERS = 9;

    private static final int PAGE = 9;
    private static final int SWIM = 10;
    private static final int RAFT = 20;
    static final int HIGHEST_FIRST = 65_535 - RAFT - MAX_MEMBERS;

    /** Outgoing connections get higher ports, so a restarted agent finds its own ones free. */
    private static final int RANDOM_FROM = 10_000;

    private static final int RANDOM_TO = 20_000;
    private static final int TRIES = 100;
    private static final int CONNECT_MILLIS = 200;

    /** @param first 0 means any free range */
    static Ports free(int first, int members) {
        if (first == 0) {
            return ThreadLocalRandom.current()
                    .ints(TRIES, RANDOM_FROM, RANDOM_TO)
                    .mapToObj(Ports::new)
                    .filter(ports -> ports.taken(members).isEmpty())
                    .findFirst()
                    .orElseThrow(() -> new LocalException("found no free ports on " + HOST));
        }
        var ports = new Ports(first);
        ports.taken(members).ifPresent(port -> {
            throw new LocalException(
                    "port " + port + " is in use or not permitted. Clients may reach another cluster"
                            + " there. Stop the process that uses it, or choose other ports with --port N; --port 0 finds free ones");
        });
        return ports;
    }

    int http(int ordinal) {
        return first + ordinal;
    }

    int swim(int ordinal) {
        return first + SWIM + ordinal;
    }

    int raft(int ordinal) {
        return first + RAFT + ordinal;
    }

    int page() {
        return first + PAGE;
    }

    static InetSocketAddress address(int port) {
        return new InetSocketAddress(HOST, port);
    }

    static String url(int port) {
        return "http://" + HOST + ":" + port;
    }

    static boolean listens(int port) {
        try (var socket = new Socket()) {
            socket.connect(address(port), CONNECT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private OptionalInt taken(int members) {
        return IntStream.concat(
                        IntStream.range(0, members).flatMap(i -> IntStream.of(http(i), swim(i), raft(i))),
                        IntStream.of(page()))
                .filter(port -> !canBind(port))
                .findFirst();
    }

    private static boolean canBind(int port) {
        try (var tcp = new ServerSocket();
                var udp = new DatagramSocket(null)) {
            tcp.bind(address(port));
            udp.bind(address(port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
