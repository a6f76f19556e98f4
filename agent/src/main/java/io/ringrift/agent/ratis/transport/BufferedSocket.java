package io.ringrift.agent.ratis.transport;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * A socket to which nobody waits to write, also below TLS: what the other side does not take at once is kept here, and the thread that reads sends it on. A peer that
 * stopped reading would else hold up whoever has something to tell it, Ratis' locks included. One thread reads, any may write and close.
 */
final class BufferedSocket extends Socket {
    /** What may be kept, in bytes: the longest frame, and what is said beside it. Whoever writes more finds the connection broken. */
    static final int MAX_WAITING = Frame.MAX_BODY + (1 << 20);

    /** Java copies what is read and written into memory of that size, which it keeps for each thread. */
    private static final int PIECE = 1 << 16;

    private final SocketChannel channel;
    private final Selector selector;
    private final Queue<ByteBuffer> waiting = new ArrayDeque<>();
    private final InputStream in = new In();
    private final OutputStream out = new Out();
    private SelectionKey key;
    private int waitingBytes;
    private volatile int timeoutMillis;
    private volatile Runnable onClose = () -> {};

    private BufferedSocket(SocketChannel channel) throws IOException {
        super((SocketImpl) null);
        this.channel = channel;
        try {
            this.selector = Selector.open();
        } catch (IOException none) {
            Sockets.close(channel);
            throw none;
        }
    }

    /** One that is not connected yet. */
    static BufferedSocket unconnected() throws IOException {
        return new BufferedSocket(SocketChannel.open());
    }

    /** One that another peer has made. */
    static BufferedSocket accepted(SocketChannel channel) throws IOException {
        BufferedSocket accepted = new BufferedSocket(channel);
        accepted.begin();
        return accepted;
    }

    @Override
    public void connect(SocketAddress to, int withinMillis) throws IOException {
        channel.socket().connect(to, withinMillis);
        begin();
    }

    private void begin() throws IOException {
        try {
            channel.configureBlocking(false);
            key = channel.register(selector, SelectionKey.OP_READ);
        } catch (ClosedSelectorException closed) {
            throw closed();
        } catch (IOException failed) {
            close();
            throw failed;
        }
    }

    private final class In extends InputStream {
        /** The last read got less than it asked for: another one right away would be a system call for nothing. */
        private boolean emptied;

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            long since = System.nanoTime();
            for (long waitedMillis = 0; ; waitedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since)) {
                if (emptied) {
                    pause(waitedMillis);
                    flush();
                }
                int asked = Math.min(length, PIECE);
                int count = channel.read(ByteBuffer.wrap(into, from, asked));
                emptied = count < asked;
                if (count != 0) {
                    return count;
                }
            }
        }
    }

    private final class Out extends OutputStream {
        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            send(ByteBuffer.wrap(bytes, from, length));
        }
    }

    /** Returns when there may be something to read or room to write. */
    private void pause(long waitedMillis) throws IOException {
        long most = timeoutMillis;
        long left = most - waitedMillis;
        if (most > 0 && left <= 0) {
            throw new SocketTimeoutException("no data received for " + most + " ms");
        }
        try {
            selector.select(ready -> {}, most > 0 ? left : 0);
        } catch (ClosedSelectorException closed) {
            throw closed();
        }
    }

    private void send(ByteBuffer bytes) throws IOException {
        synchronized (waiting) {
            flush();
            if (waiting.isEmpty()) {
                give(bytes);
            }
            if (bytes.hasRemaining()) {
                keep(bytes);
            }
        }
    }

    private void keep(ByteBuffer bytes) throws IOException {
        if (waitingBytes + bytes.remaining() > MAX_WAITING) {
            throw new IOException("the other side has not read " + waitingBytes + " bytes");
        }
        waitingBytes += bytes.remaining();
        waiting.add(ByteBuffer.allocate(bytes.remaining()).put(bytes).flip());
        if (waiting.size() == 1) {
            await(SelectionKey.OP_READ | SelectionKey.OP_WRITE);
            selector.wakeup();
        }
    }

    private void flush() throws IOException {
        synchronized (waiting) {
            if (waiting.isEmpty()) {
                return;
            }
            while (!waiting.isEmpty()) {
                int before = waiting.element().remaining();
                give(waiting.element());
                waitingBytes -= before - waiting.element().remaining();
                if (waiting.element().hasRemaining()) {
                    return;
                }
                waiting.remove();
            }
            await(SelectionKey.OP_READ);
        }
    }

    /** Writes as much as is taken at once. */
    private void give(ByteBuffer bytes) throws IOException {
        int end = bytes.limit();
        try {
            do {
                bytes.limit(Math.min(end, bytes.position() + PIECE));
                channel.write(bytes);
            } while (!bytes.hasRemaining() && bytes.limit() < end);
        } finally {
            bytes.limit(end);
        }
    }

    private void await(int what) throws SocketException {
        try {
            key.interestOps(what);
        } catch (CancelledKeyException closed) {
            throw closed();
        }
    }

    private static SocketException closed() {
        return new SocketException("the connection was closed here");
    }

    /** The action may run more than once. It runs at once if the socket is closed already. */
    void onClose(Runnable action) {
        onClose = action;
        if (isClosed()) {
            action.run();
        }
    }

    @Override
    public void close() throws IOException {
        try {
            // The socket itself is closed with what selects it.
            channel.close();
            selector.close();
        } finally {
            onClose.run();
        }
    }

    @Override
    public InputStream getInputStream() {
        return in;
    }

    @Override
    public OutputStream getOutputStream() {
        return out;
    }

    @Override
    public void setSoTimeout(int millis) {
        timeoutMillis = millis;
    }

    @Override
    public int getSoTimeout() {
        return timeoutMillis;
    }

    @Override
    public void setTcpNoDelay(boolean on) throws SocketException {
        channel.socket().setTcpNoDelay(on);
    }

    @Override
    public boolean isConnected() {
        return channel.isConnected();
    }

    @Override
    public boolean isClosed() {
        return !channel.isOpen();
    }

    @Override
    public InetAddress getInetAddress() {
        return channel.socket().getInetAddress();
    }

    @Override
    public int getPort() {
        return channel.socket().getPort();
    }
}
