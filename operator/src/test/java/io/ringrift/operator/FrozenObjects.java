package io.ringrift.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.Platform;
import io.ringrift.operator.pool.PoolObjects;
import io.ringrift.operator.secrets.pki.ClusterTls;
import io.ringrift.operator.testing.KubeApi;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Saves the objects of a namespace without their secrets, and stores them in another API server. */
final class FrozenObjects {
    static final String AGENT_IMAGE = "ringrift/agent:released";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final PatchContext MERGE = PatchContext.of(PatchType.JSON_MERGE);

    /** Owners come before what they own. */
    private static final String KINDS = "rrc,rrp,statefulsets,configmaps,secrets,services,networkpolicies,pdb";

    private static final Pattern TOKEN_OR_KEY = Pattern.compile("[\\w+/-]{32,}");

    private FrozenObjects() {}

    /** Of the pods, only the pools' are the operator's. */
    static void save(KubeApi api, String namespace, Path file) throws IOException {
        ArrayNode objects = list(api, namespace, KINDS, "").addAll(list(api, namespace, "pods", "ringrift.io/pool"));
        for (JsonNode object : objects) {
            object.withObject("/metadata").remove(List.of("resourceVersion", "creationTimestamp"));
            if (is(object, "Service") && !object.at("/spec/clusterIP").asText().equals("None")) {
                object.withObject("/spec").remove(List.of("clusterIP", "clusterIPs"));
            }
            if (is(object, "Secret")) {
                ObjectNode data = object.withObject("/data");
                data.properties().forEach(entry -> entry.setValue(data.textNode(blank(entry.getValue()))));
            }
        }
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
            JSON.writerWithDefaultPrettyPrinter().writeValue(out, objects);
        }
    }

    /** The objects get new uids and certificates, and keep their status and the managers of their fields. */
    static void load(KubernetesClient client, Path file) throws IOException {
        JsonNode objects;
        try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
            objects = JSON.readTree(in);
        }
        Map<String, String> uids = new HashMap<>();
        Map<String, ClusterTls.Outcome.Ready> certificates = new HashMap<>();
        for (JsonNode object : objects) {
            if (is(object, "Secret") && object.path("data").has(ClusterTls.AUTHORITY_CERTIFICATE)) {
                addCertificates(object, certificates);
            }
            if (is(object, "Pod")) {
                addDigest(client, object, uids);
            }
            String uid = object.withObject("/metadata").remove("uid").asText();
            var created = client.resource(generic(withNewUids(object, uids))).create();
            uids.put(uid, created.getMetadata().getUid());
        }
        for (JsonNode object : objects) {
            var resource = client.resource(generic(object.toString()));
            if (object.has("status")) {
                JsonNode status = JSON.createObjectNode().set("status", object.get("status"));
                resource.subresource("status").patch(MERGE, withNewUids(status, uids));
            }
            // The writes above have made this client the manager of every field.
            ObjectNode managers = JSON.createObjectNode();
            managers.withObject("/metadata").set("managedFields", object.at("/metadata/managedFields"));
            resource.patch(MERGE, managers.toString());
        }
    }

    private static ArrayNode list(KubeApi api, String namespace, String kinds, String selector) throws IOException {
        KubeApi.Said said =
                api.run("kubectl", "get", kinds, "-n", namespace, "-l", selector, "-o=json", "--show-managed-fields");
        assertThat(said.status()).as(said.output()).isZero();
        return JSON.readTree(said.output()).withArray("/items");
    }

    /** Keeps the layout around tokens and keys. Certificates go altogether, because they would expire. */
    private static String blank(JsonNode encoded) {
        String text = new String(Base64.getDecoder().decode(encoded.asText()), UTF_8);
        return text.startsWith("-----BEGIN")
                ? ""
                : encode(TOKEN_OR_KEY
                        .matcher(text)
                        .replaceAll(found -> "A".repeat(found.group().length())));
    }

    private static void addCertificates(JsonNode secret, Map<String, ClusterTls.Outcome.Ready> ofClusters) {
        String namespace = secret.at("/metadata/namespace").asText();
        ClusterTls.Outcome.Ready made = ofClusters.computeIfAbsent(
                secret.at("/metadata/labels/ringrift.io~1cluster").asText(),
                cluster -> (ClusterTls.Outcome.Ready) ClusterTls.decide(
                        namespace,
                        cluster,
                        Platform.USUAL_DOMAIN,
                        Map.of(),
                        Map.of(),
                        Instant.now(),
                        new SecureRandom()));
        ObjectNode data = secret.withObject("/data");
        (data.has(ClusterTls.AUTHORITY_KEY) ? made.authority() : made.agents())
                .forEach((key, pem) -> data.put(key, encode(pem)));
    }

    /** The digest of a pool's pods covers the cluster's uid. A digest that today's code would not compute stays wrong. */
    private static void addDigest(KubernetesClient client, JsonNode pod, Map<String, String> uids) {
        String namespace = pod.at("/metadata/namespace").asText();
        RingRiftPool pool = client.resources(RingRiftPool.class)
                .inNamespace(namespace)
                .withName(pod.at("/metadata/labels").path(Labels.POOL).asText())
                .require();
        RingRiftCluster cluster = client.resources(RingRiftCluster.class)
                .inNamespace(namespace)
                .withName(pool.getSpec().cluster())
                .require();
        String renewed = new PoolObjects(pool, cluster, AGENT_IMAGE, Platform.PLAIN).digest();
        String frozenUid = uids.keySet().stream()
                .filter(uid -> uids.get(uid).equals(cluster.getMetadata().getUid()))
                .findFirst()
                .orElseThrow();
        cluster.getMetadata().setUid(frozenUid);
        uids.put(new PoolObjects(pool, cluster, AGENT_IMAGE, Platform.PLAIN).digest(), renewed);
    }

    private static String withNewUids(JsonNode object, Map<String, String> uids) {
        String text = object.toString();
        for (Map.Entry<String, String> uid : uids.entrySet()) {
            text = text.replace(uid.getKey(), uid.getValue());
        }
        return text;
    }

    private static GenericKubernetesResource generic(String json) {
        return Serialization.unmarshal(json, GenericKubernetesResource.class);
    }

    private static boolean is(JsonNode object, String kind) {
        return object.path("kind").asText().equals(kind);
    }

    private static String encode(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }
}
