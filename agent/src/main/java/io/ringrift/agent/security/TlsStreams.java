package io.ringrift.agent.security;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketException;
import java.security.cert.CertificateException;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/**
 * TLS over a pair of streams, because Netty's BoringSSL offers no socket. One thread reads, one at a time writes, and
 * any may close. The stream below must not block a writer. A read that times out loses nothing.
 */
public final class TlsStreams implements AutoCloseable {
    /** With TLS's overhead, this fits into one chunk of the image's buffer pool. */
    private static final int PIECE = 16_000;

    private final InputStream rawIn;
    private final OutputStream rawOut;
    private final SslHandler handler;
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final byte[] received = new byte[PIECE];
    private boolean closed;

    /** @param peer the other side's address, which a trust manager gets as the engine's peer host */
    public TlsStreams(SslContext context, String peer, InputStream rawIn, OutputStream rawOut) {
        this.rawIn = rawIn;
        this.rawOut = rawOut;
        this.handler = context.newHandler(ByteBufAllocator.DEFAULT, peer, -1);
        // The stream below has the timeout.
        handler.setHandshakeTimeoutMillis(0);
    }

    /** Returns when the handshake is complete. Call it once, before anything else. */
    public void handshake() throws IOException {
        run(pipe -> pipe.pipeline().addLast(handler));
        while (!handler.handshakeFuture().isSuccess()) {
            if (!receive()) {
                throw new EOFException("the other side closed the connection during the TLS handshake");
            }
        }
    }

    public InputStream input() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] into, int from, int length) throws IOException {
                int count;
                while ((count = takeDecrypted(into, from, length)) == 0 && length > 0) {
                    if (!receive()) {
                        return -1;
                    }
                }
                return count;
            }
        };
    }

    public OutputStream output() {
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
                for (int done = 0; done < length; done += PIECE) {
                    int start = from + done;
                    int count = Math.min(PIECE, length - done);
                    run(pipe -> pipe.writeOutbound(copy(bytes, start, count)));
                }
            }
        };
    }

    /** Waits for bytes without the lock, so that writers go on. Returns false at the end of the stream. */
    private boolean receive() throws IOException {
        int count = rawIn.read(received);
        if (count > 0) {
            run(pipe -> pipe.writeInbound(copy(received, 0, count)));
        }
        return count >= 0;
    }

    private synchronized int takeDecrypted(byte[] into, int from, int length) {
        int count = 0;
        while (count < length && channel.inboundMessages().peek() instanceof ByteBuf first) {
            int part = Math.min(length - count, first.readableBytes());
            first.readBytes(into, from + count, part);
            count += part;
            if (!first.isReadable()) {
                channel.<ByteBuf>readInbound().release();
            }
        }
        return count;
    }

    private ByteBuf copy(byte[] bytes, int from, int length) {
        return channel.alloc().directBuffer(length).writeBytes(bytes, from, length);
    }

    /** Runs one step of the handler, and sends what it has produced. */
    private synchronized void run(Consumer<EmbeddedChannel> step) throws IOException {
        if (closed || !channel.isOpen()) {
            throw new SocketException("the TLS connection is closed");
        }
        try {
            step.accept(channel);
        } catch (DecoderException failed) {
            SSLException failure = explain(failed);
            try {
                // This is the alert that tells the other side why.
                send();
            } catch (IOException gone) {
                failure.addSuppressed(gone);
            }
            throw failure;
        }
        send();
    }

    /** For a refused certificate, BoringSSL's own message is only "General OpenSslEngine problem". */
    private static SSLException explain(DecoderException failed) {
        if (!(failed.getCause() instanceof SSLException cause)) {
            return new SSLException(failed);
        }
        return cause.getCause() instanceof CertificateException refusal
                ? new SSLHandshakeException(refusal.getMessage(), refusal)
                : cause;
    }

    private void send() throws IOException {
        for (ByteBuf record = channel.readOutbound(); record != null; record = channel.readOutbound()) {
            byte[] bytes = ByteBufUtil.getBytes(record);
            record.release();
            if (bytes.length > 0) {
                rawOut.write(bytes);
            }
        }
    }

    /** Frees the memory outside the heap. It sends nothing, and leaves the streams below open. */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            var _ = channel.close();
            channel.releaseInbound();
            channel.releaseOutbound();
        }
    }
}
