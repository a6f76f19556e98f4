package io.ringrift.agent.process;

import io.ringrift.agent.membership.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/** Accepts every connection before it calls its target, as the proxy of a service mesh does. */
public final class TcpProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final AtomicInteger accepted = new AtomicInteger();

    /** @param resets whether it ends connections with RST instead of FIN */
    public TcpProxy(int targetPort, boolean resets) throws IOException {
        this(targetPort, resets, Duration.ZERO);
    }

    /** @param delay added to every answer of the target */
    public TcpProxy(int targetPort, boolean resets, Duration delay) throws IOException {
        Thread.startVirtualThread(() -> {
            try {
                while (true) {
                    Socket client = listener.accept();
                    accepted.incrementAndGet();
                    Thread.startVirtualThread(() -> forward(client, targetPort, resets, delay));
                }
            } catch (IOException closed) {
                return;
            }
        });
    }

    public Address address() {
        return new Address(listener.getInetAddress().getHostAddress(), listener.getLocalPort());
    }

    public int accepted() {
        return accepted.get();
    }

    private static void forward(Socket client, int targetPort, boolean resets, Duration delay) {
        try (client) {
            client.setSoLinger(resets, 0);
            try (Socket target = new Socket(InetAddress.getLoopbackAddress(), targetPort)) {
                Thread.startVirtualThread(() -> copy(client, target, Duration.ZERO));
                copy(target, client, delay);
            }
        } catch (IOException refused) {
            return;
        }
    }

    private static void copy(Socket from, Socket to, Duration delay) {
        try (to) {
            byte[] bytes = new byte[1 << 16];
            int count;
            while ((count = from.getInputStream().read(bytes)) >= 0) {
                Thread.sleep(delay);
                to.getOutputStream().write(bytes, 0, count);
            }
        } catch (IOException | InterruptedException ended) {
            return;
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
