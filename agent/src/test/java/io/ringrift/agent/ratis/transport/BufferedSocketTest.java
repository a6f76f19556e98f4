package io.ringrift.agent.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringrift.agent.membership.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.com.google.protobuf.BytesValue;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A peer that takes connections and reads nothing, or late, on real sockets, with TLS and without. */
@Tag("slow")
class BufferedSocketTest {
    private static final int MEGABYTE = 1 << 20;

    /** More than kernels keep for a connection on loopback, and what is kept here. */
    private static final int MOST = 24;

    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final PeerClock NO_CLOCK = new PeerClock() {
        @Override
        public long tell() {
            return 0;
        }

        @Override
        public void followed(long millis) {
            throw new AssertionError("nobody leads");
        }

        @Override
        public void heard(long millis) {
            throw new AssertionError("nobody votes");
        }
    };

    @TempDir
    private Path directory;

    private final List<AutoCloseable> open = new ArrayList<>();
    private ServerSocketChannel port;
    private Wire accepted;

    @BeforeEach
    void listen() throws IOException {
        port = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        open.add(port);
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : open.reversed()) {
            each.close();
        }
    }

    @ParameterizedTest(name = "TLS: {0}")
    @ValueSource(booleans = {false, true})
    void whoAsksDoesNotWaitForOneThatDoesNotRead(boolean tls) throws Exception {
        Sockets sockets = sockets(tls);
        Connection link = connect(sockets);
        List<CompletableFuture<BytesValue>> answers = new ArrayList<>(List.of(ask(link, 1)));
        Duration longest = Duration.ZERO;
        while (answers.size() < MOST && !answers.getLast().isDone()) {
            long from = System.nanoTime();
            answers.add(ask(link, MEGABYTE));
            Duration took = Duration.ofNanos(System.nanoTime() - from);
            longest = took.compareTo(longest) > 0 ? took : longest;
        }
        // Whoever waited for it would wait until the connection ends.
        assertThat(longest).isLessThan(PATIENCE.dividedBy(4));
        assertThat(answers)
                .last()
                .satisfies(last ->
                        assertThatThrownBy(() -> last.get(20, TimeUnit.SECONDS)).hasMessageContaining("has not read "));
    }

    @ParameterizedTest(name = "TLS: {0}")
    @ValueSource(booleans = {false, true})
    void whatWasKeptArrivesWholeAndInOrder(boolean tls) throws Exception {
        Sockets sockets = sockets(tls);
        Connection link = connect(sockets);
        CompletableFuture<BytesValue> first = ask(link, 1);
        Wire late = accepted;
        List<Integer> lengths = List.of(2 * MEGABYTE, 3, MEGABYTE, MEGABYTE, 5, 2 * MEGABYTE);
        List<CompletableFuture<BytesValue>> answers =
                lengths.stream().map(length -> ask(link, length)).toList();

        assertThat(late.read(Hello.MAX_BODY).kind()).isEqualTo(Frame.Kind.HELLO);
        late.write(Hello.answer());
        late.write(new Frame(Frame.Kind.ANSWER, late.read(Frame.MAX_BODY).call(), 0, body(1)));
        assertThat(first.get(20, TimeUnit.SECONDS).getValue().size()).isEqualTo(1);
        for (int length : lengths) {
            Frame question = late.read(Frame.MAX_BODY);
            assertThat(BytesValue.parseFrom(question.body()).getValue().size()).isEqualTo(length);
            late.write(new Frame(Frame.Kind.ANSWER, question.call(), 0, question.body()));
        }
        // The thread that reads sends what the kernel did not take at once, so a peer never stops reading.
        Thread.ofPlatform().daemon().start(new FutureTask<>(() -> late.read(Frame.MAX_BODY)));
        for (int i = 0; i < lengths.size(); i++) {
            assertThat(answers.get(i).get(20, TimeUnit.SECONDS).getValue().size())
                    .isEqualTo(lengths.get(i));
        }
    }

    private Sockets sockets(boolean tls) {
        if (!tls) {
            return Sockets.plain();
        }
        TlsSockets certified = new TlsSockets(directory);
        open.add(certified);
        return certified.sockets();
    }

    private Connection connect(Sockets sockets) throws IOException {
        int number = ((InetSocketAddress) port.getLocalAddress()).getPort();
        Connection made = new Connection(
                new Hello("worker-0.00000001", "worker-1.00000002"),
                new Address("127.0.0.1", number),
                sockets,
                () -> PATIENCE,
                NO_CLOCK);
        open.add(() -> made.end(new IOException("the test is over")));
        made.start();
        try {
            accepted = sockets.accepted(BufferedSocket.accepted(port.accept()), PATIENCE);
            open.add(accepted);
            return made;
        } catch (IOException cold) {
            // Where TLS is loaded only now, whoever connects does not wait for so long.
            return connect(sockets);
        }
    }

    private static CompletableFuture<BytesValue> ask(Connection link, int length) {
        return link.ask(Frame.Kind.APPEND, message(length), BytesValue.parser());
    }

    private static BytesValue message(int length) {
        return BytesValue.of(UnsafeByteOperations.unsafeWrap(new byte[length]));
    }

    private static byte[] body(int length) {
        return message(length).toByteArray();
    }
}
