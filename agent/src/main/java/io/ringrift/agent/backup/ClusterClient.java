package io.ringrift.agent.backup;

import io.ringrift.agent.gateway.api.RaftApi.BackupBody;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/** The three requests that backups need, at one address. The image's runtime has no {@code java.net.http}. */
final class ClusterClient {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    /** Longer than an agent takes for a restore. */
    private static final Duration RESTORE_TIMEOUT = Duration.ofMinutes(21);

    private static final int MAX_ERROR_BYTES = 2_000;
    private static final Pattern GROUP = Pattern.compile("[0-9]+-[0-9a-f]+");

    private final URI url;
    private final Optional<Path> tokenFile;
    private final Optional<Path> caFile;

    /**
     * @param group the Raft group whose state the agent holds
     * @param lost that state is empty, and replaces one whose loss is not acknowledged
     */
    record Status(String group, boolean awaitsRestore, boolean lost) {}

    static final class UnreachableException extends IOException {
        private static final long serialVersionUID = 1;

        UnreachableException(URI url, IOException cause) {
            super(url + " does not answer (" + cause + ")", cause);
        }
    }

    ClusterClient(URI url, Optional<Path> tokenFile, Optional<Path> caFile) {
        this.url = url;
        this.tokenFile = tokenFile;
        this.caFile = caFile;
    }

    Status status() throws IOException {
        try (InputStream body = answer(open("/status"))) {
            JsonObject status = new JsonObject(new String(body.readAllBytes(), StandardCharsets.UTF_8));
            JsonObject raft = child(child(status, "swim_raft"), "raft");
            String group = raft.getString("group");
            if (group == null || !GROUP.matcher(group).matches()) {
                throw new IOException(url + " holds no replicated state: "
                        + raft.getString("message", "it is not a voter, or the stage is below 3"));
            }
            return new Status(
                    group,
                    child(status, "replicated_state").getBoolean("awaits_restore", false),
                    status.getString("loss_problem") != null);
        } catch (DecodeException | ClassCastException e) {
            throw new IOException(url + " did not return a valid agent response", e);
        }
    }

    /** @param lacking the number of finished items that the voter could not read */
    record Download(InputStream content, long lacking) {}

    Download backup() throws IOException {
        HttpURLConnection request = open("/raft/backup");
        return new Download(answer(request), request.getHeaderFieldLong(BackupBody.LACKING, 0));
    }

    /** Fails, and changes nothing, if the state no longer waits for a restore. */
    void restoreIfEmpty(InputStream backup, long length) throws IOException {
        HttpURLConnection request = open("/raft/restore?if_empty=true");
        request.setReadTimeout((int) RESTORE_TIMEOUT.toMillis());
        request.setRequestMethod("POST");
        request.setRequestProperty("Content-Type", "application/octet-stream");
        request.setDoOutput(true);
        request.setFixedLengthStreamingMode(length);
        try (OutputStream body = request.getOutputStream()) {
            backup.transferTo(body);
        } catch (IOException e) {
            throw new IOException(
                    url + " did not accept all " + length + " bytes (" + e
                            + "). If this repeats, the agents may need more memory or larger volumes: raise"
                            + " spec.agent.resources.limits.memory or spec.storage.size",
                    e);
        }
        answer(request).close();
    }

    private HttpURLConnection open(String path) throws IOException {
        var request = (HttpURLConnection) url.resolve(path).toURL().openConnection(Proxy.NO_PROXY);
        request.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
        request.setReadTimeout((int) READ_TIMEOUT.toMillis());
        request.setInstanceFollowRedirects(false);
        request.setRequestProperty("Accept", "*/*");
        // A Service picks a pod for each connection, and the next attempt should reach another one.
        request.setRequestProperty("Connection", "close");
        if (tokenFile.isPresent()) {
            // It is read each time, because the credential may be rotated.
            request.setRequestProperty("Authorization", "Bearer " + token(tokenFile.get()));
        }
        if (request instanceof HttpsURLConnection secure && caFile.isPresent()) {
            secure.setSSLSocketFactory(trusting(caFile.get()));
        }
        return request;
    }

    private static String token(Path file) throws IOException {
        return Files.readString(file).strip().lines().findFirst().orElse("");
    }

    private InputStream answer(HttpURLConnection request) throws IOException {
        int code;
        try {
            code = request.getResponseCode();
        } catch (IOException e) {
            throw new UnreachableException(url, e);
        }
        if (code == HttpURLConnection.HTTP_OK) {
            return request.getInputStream();
        }
        try (InputStream error = request.getErrorStream()) {
            byte[] text = error == null ? new byte[0] : error.readNBytes(MAX_ERROR_BYTES);
            throw new IOException(url + " answered " + code + " " + new String(text, StandardCharsets.UTF_8).strip());
        }
    }

    private static SSLSocketFactory trusting(Path authorities) throws IOException {
        try (InputStream pem = Files.newInputStream(authorities)) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate authority : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                store.setCertificateEntry("ca-" + store.size(), authority);
            }
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new IOException(authorities + " holds no CA certificate (" + e + ")", e);
        }
    }

    private static JsonObject child(JsonObject parent, String key) {
        return Optional.ofNullable(parent.getJsonObject(key)).orElseGet(JsonObject::new);
    }
}
