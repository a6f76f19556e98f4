package io.ringrift.agent.membership.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.AgentConfig;
import io.ringrift.agent.config.parser.Inputs;
import io.ringrift.agent.coordinator.Boot;
import io.ringrift.agent.cpu.Slowdown;
import io.ringrift.agent.election.bully.Remembered;
import io.ringrift.agent.membership.Member;
import io.ringrift.agent.membership.Presence;
import io.ringrift.agent.peers.PeerTransport;
import io.ringrift.agent.process.FreePorts;
import io.ringrift.agent.runtime.swim.SwimLoop;
import io.ringrift.agent.runtime.swim.SwimTcp;
import io.ringrift.agent.security.Envelope;
import io.ringrift.agent.security.PlainEnvelope;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a {@link SwimLoop} tells a newcomer about its node, over UDP and on a clock that stands still. */
class OwnRecordTest {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    private final int port = FreePorts.take(1).getFirst();
    private final Vertx vertx = Vertx.vertx();
    private final ContextInternal context = (ContextInternal) vertx.getOrCreateContext();
    private final SwimLoop loop = new SwimLoop(
            context,
            config("http"),
            new Boot("0.11.0", 1, 1_000, Remembered.NOTHING, false, Optional.empty()),
            Optional.empty(),
            new SwimTcp(new PeerTransport(vertx, Optional.empty(), Optional::empty), context),
            Slowdown.NONE,
            () -> Duration.ZERO,
            new SplittableRandom(1));

    @AfterEach
    void stop() {
        loop.stop().await();
        vertx.close().await();
    }

    @ParameterizedTest
    @CsvSource({
        "swim, false",
        "swim follow, true",
        "follow swim, true",
        "hybrid follow swim, true",
        "swim follow http swim, true",
        "swim follow http leave swim, false"
    })
    void theRecordHasTheLatestModeAndPresence(String steps, boolean isPeer) throws IOException {
        long announced = 0;
        for (String step : steps.split(" ", -1)) {
            if (step.equals("follow") || step.equals("leave")) {
                announced = loop.announce(step.equals("follow")).await().since();
            } else {
                loop.configure(config(step)).await();
            }
        }

        MemberRecord own = join();

        assertThat(own.modes()).contains(Member.Modes.of(config("swim"), Presence.of(isPeer)));
        assertThat(own.incarnation()).isGreaterThanOrEqualTo(announced);
    }

    private MemberRecord join() throws IOException {
        try (var socket = new DatagramSocket(0, LOOPBACK)) {
            int tag = Swim.clusterTag(config("swim").clusterName());
            int from = socket.getLocalPort();
            long instance = MemberRecord.instanceOf("new", 1);
            var newcomer = new MemberRecord(
                    "new", instance, 1, Endpoint.of(LOOPBACK, from), from, from, Optional.empty(), Wire.VERSION);
            var envelope = new PlainEnvelope();
            byte[] join = envelope.close(Samples.encode(tag, instance, 0, 0, new Message.Join(newcomer), List.of()));
            socket.send(new DatagramPacket(join, join.length, LOOPBACK, port));

            var answer = new DatagramPacket(new byte[Wire.MAX_DATAGRAM], Wire.MAX_DATAGRAM);
            socket.setSoTimeout(60_000);
            socket.receive(answer);
            var opened = (Envelope.Opened.Packet) envelope.open(Arrays.copyOf(answer.getData(), answer.getLength()));
            var decoded = (PacketCodec.Decoded.Good) PacketCodec.read(opened.bytes(), tag);
            return ((Message.JoinAck) decoded.packet().message()).member();
        }
    }

    private AgentConfig config(String mode) {
        return Inputs.config(
                "RINGRIFT_NODE_ID=n0",
                "RINGRIFT_BIND_ADDR=127.0.0.1",
                "RINGRIFT_SWIM_PORT=" + port,
                "RINGRIFT_MEMBERSHIP_MODE=" + mode);
    }
}
