package io.ringrift.e2e.scripts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ringrift.e2e.Command;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A local mirror for {@code hack/download}, on which every tool is the same script. It is empty at first. */
final class ReleaseServer implements AutoCloseable {
    enum Fault {
        NONE,
        NOT_FOUND,
        WRONG_CHECKSUM,
        NO_CHECKSUM,
        CUT_OFF
    }

    private final Path directory;
    private final HttpServer server;
    private final List<String> downloads = new CopyOnWriteArrayList<>();
    private volatile Fault fault = Fault.NOT_FOUND;

    ReleaseServer(Path parent) throws IOException {
        directory = parent.resolve("mirror");
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    List<String> downloads() {
        return List.copyOf(downloads);
    }

    void setFault(Fault fault) {
        this.fault = fault;
    }

    void publish(String script) throws IOException {
        for (String program : List.of("helm", "bin/go", "bin/node", "bin/javac", "Contents/Home/bin/javac")) {
            Path file = directory.resolve("top/" + program);
            Files.createDirectories(file.getParent());
            Files.setPosixFilePermissions(
                    Files.writeString(file, script), PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        Command.run("tar", "-czf", directory + "/archive", "-C", directory.toString(), "top")
                .ok();
        fault = Fault.NONE;
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (fault == Fault.NOT_FOUND) {
                exchange.sendResponseHeaders(404, -1);
                return;
            }
            String path = exchange.getRequestURI().getPath();
            byte[] file =
                    Files.readAllBytes(directory.resolve(path.matches(".*/(kind|kube)[^/]*") ? "top/helm" : "archive"));
            if (path.matches("(?i).*sha(sums)?256.*")) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(checksums(Path.of(path), file).getBytes(UTF_8));
            } else {
                downloads.add(path);
                exchange.sendResponseHeaders(200, file.length);
                exchange.getResponseBody().write(file, 0, fault == Fault.CUT_OFF ? file.length / 2 : file.length);
                exchange.getResponseBody().flush();
            }
        }
    }

    /** Makers publish a bare checksum, one with the file's name, or a list for all files of the release. */
    private String checksums(Path path, byte[] file) {
        if (fault == Fault.NO_CHECKSUM) {
            return "<html>\nPlease log in";
        }
        String sum = fault == Fault.WRONG_CHECKSUM ? "0".repeat(64) : sha256(file);
        String name = path.getFileName().toString();
        if (name.equals("SHASUMS256.txt")) {
            var list = new StringBuilder("1".repeat(64) + "  another.tar.gz\n");
            for (String platform : List.of("linux-x64", "linux-arm64", "darwin-x64", "darwin-arm64")) {
                list.append("%s  node-%s-%s.tar.gz\n"
                        .formatted(sum, path.getParent().getFileName(), platform));
            }
            return list.toString();
        }
        return name.endsWith(".sha256") ? sum : sum + "  " + name.replaceFirst("\\.sha256.*", "\n");
    }

    private static String sha256(byte[] file) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(file));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
