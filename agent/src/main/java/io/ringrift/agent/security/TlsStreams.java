package io.ringrift.agent.security;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.util.ReferenceCountUtil;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/**
 * TLS over a pair of streams, because Netty's BoringSSL offers no socket. One thread reads, one at a time writes, and
 * any may close. The stream below must not block a writer. A read that times out loses nothing.
 */
public final class TlsStreams implements AutoCloseable {
    private static final int MAX_PLAINTEXT = 16_384;

    /** The header and the longest ciphertext that RFC 5246 allows. */
    private static final int MAX_RECORD = 5 + MAX_PLAINTEXT + 2_048;

    private final InputStream rawIn;
    private final OutputStream rawOut;
    private final SSLEngine engine;
    private final byte[] received = new byte[MAX_RECORD];

    /** BoringSSL would copy buffers that are on the heap. Closing frees this, so check {@link #closed} before each use. */
    private final ByteBuf memory;

    private final ByteBuffer encryptedIn;
    private final ByteBuffer plainIn;
    private final ByteBuffer plainOut;
    private final ByteBuffer encryptedOut;
    private volatile boolean established;
    private boolean closed;

    /** @param peer the other side's address, which a trust manager gets as the engine's peer host */
    public TlsStreams(SslContext context, String peer, InputStream rawIn, OutputStream rawOut) {
        this.rawIn = rawIn;
        this.rawOut = rawOut;
        this.engine = context.newEngine(ByteBufAllocator.DEFAULT, peer, -1);
        this.memory = ByteBufAllocator.DEFAULT.directBuffer(4 * MAX_RECORD);
        this.encryptedIn = emptyBuffer(0);
        this.plainIn = emptyBuffer(1);
        this.plainOut = emptyBuffer(2);
        this.encryptedOut = emptyBuffer(3);
    }

    private ByteBuffer emptyBuffer(int index) {
        return memory.nioBuffer(index * MAX_RECORD, MAX_RECORD).slice().limit(0);
    }

    /** Returns when the handshake is complete. Call it once, before anything else. */
    public void handshake() throws IOException {
        beginHandshake();
        while (!established) {
            if (!decrypt() && !established && !receive()) {
                throw new EOFException("the other side closed the connection during the TLS handshake");
            }
        }
    }

    private synchronized void beginHandshake() throws IOException {
        checkOpen();
        engine.beginHandshake();
        flush(engine.getHandshakeStatus());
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
                while (!plainIn.hasRemaining() && length > 0) {
                    if (!decrypt() && !receive()) {
                        return -1;
                    }
                }
                return takeDecrypted(into, from, length);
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
                for (int done = 0; done < length; done += MAX_PLAINTEXT) {
                    send(bytes, from + done, Math.min(MAX_PLAINTEXT, length - done));
                }
            }
        };
    }

    /** Waits for bytes without the lock, so that writers go on. Returns false at the end of the stream. */
    private boolean receive() throws IOException {
        int room = MAX_RECORD - encryptedIn.remaining();
        if (room == 0) {
            throw new SSLException("a TLS record is longer than " + MAX_RECORD + " bytes");
        }
        int count = rawIn.read(received, 0, room);
        if (count < 0) {
            return false;
        }
        synchronized (this) {
            checkOpen();
            encryptedIn.compact().put(received, 0, count).flip();
        }
        return true;
    }

    /** Decrypts one record into {@link #plainIn}, which must be empty. Returns false if more bytes are needed. */
    private synchronized boolean decrypt() throws IOException {
        checkOpen();
        // BoringSSL may report the end of the handshake only in the call after its last record.
        if (established && !encryptedIn.hasRemaining()) {
            return false;
        }
        try {
            SSLEngineResult result = engine.unwrap(encryptedIn, plainIn.clear());
            flush(nextStep(result));
            return result.bytesConsumed() > 0 || result.getHandshakeStatus() == HandshakeStatus.NEED_WRAP;
        } catch (SSLException failure) {
            sendAlert(failure);
            // For a refused certificate, BoringSSL's own message is only "General OpenSslEngine problem".
            throw failure.getCause() instanceof CertificateException refusal
                    ? new SSLHandshakeException(refusal.getMessage(), refusal)
                    : failure;
        } finally {
            plainIn.flip();
        }
    }

    private synchronized int takeDecrypted(byte[] into, int from, int length) throws IOException {
        checkOpen();
        int count = Math.min(length, plainIn.remaining());
        plainIn.get(into, from, count);
        return count;
    }

    private synchronized void send(byte[] bytes, int from, int length) throws IOException {
        checkOpen();
        plainOut.clear().put(bytes, from, length).flip();
        flush(HandshakeStatus.NOT_HANDSHAKING);
    }

    /** Sends {@link #plainOut}, and whatever the protocol itself has to say. */
    private void flush(HandshakeStatus first) throws IOException {
        HandshakeStatus step = first;
        while (step == HandshakeStatus.NEED_WRAP || plainOut.hasRemaining()) {
            SSLEngineResult result = sendRecord();
            step = nextStep(result);
            if (result.bytesProduced() == 0 && plainOut.hasRemaining()) {
                throw new SSLException("the other side renegotiates TLS, which is not supported");
            }
        }
    }

    private SSLEngineResult sendRecord() throws IOException {
        SSLEngineResult result = engine.wrap(plainOut, encryptedOut.clear());
        if (result.bytesProduced() > 0) {
            byte[] record = new byte[result.bytesProduced()];
            encryptedOut.get(0, record);
            rawOut.write(record);
        }
        return result;
    }

    /** Tells the other side why the connection ends. */
    private void sendAlert(SSLException failure) {
        try {
            sendRecord();
        } catch (IOException unsent) {
            failure.addSuppressed(new IOException("no TLS alert was sent: " + unsent.getMessage()));
        }
    }

    private HandshakeStatus nextStep(SSLEngineResult result) throws IOException {
        if (result.getStatus() == Status.CLOSED) {
            throw new EOFException("the TLS connection has ended");
        }
        if (result.getStatus() == Status.BUFFER_OVERFLOW) {
            throw new SSLException("a TLS record is longer than " + MAX_RECORD + " bytes");
        }
        HandshakeStatus step = result.getHandshakeStatus();
        if (step == HandshakeStatus.FINISHED) {
            established = true;
        }
        while (step == HandshakeStatus.NEED_TASK) {
            engine.getDelegatedTask().run();
            step = engine.getHandshakeStatus();
        }
        return step;
    }

    private void checkOpen() throws SocketException {
        if (closed) {
            throw new SocketException("the TLS connection is closed");
        }
    }

    /** Frees the memory outside the heap. It sends nothing, and leaves the streams below open. */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            ReferenceCountUtil.release(engine);
            memory.release();
        }
    }
}
