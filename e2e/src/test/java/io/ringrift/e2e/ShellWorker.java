package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;

/** A worker in a pod. It gives nothing back when it is told to end, so an item that is interrupted shows. */
final class ShellWorker {
    private static final String PROGRAM = """
            trap 'exit 0' TERM
            node='"node_id": "'$HOSTNAME'"'
            post() {
              read -r key </proc/sys/kernel/random/uuid
              until wget -qO- --header "Authorization: Bearer $RINGRIFT_CLUSTER_AUTH_TOKEN" \\
                  --header "Idempotency-Key: $key" --post-data "$2" "$RINGRIFT_URL$1"; do sleep 1; done
            }
            while true; do
              item=$(post /work/claim "{$node, \\"wait_seconds\\": 2}")
              id=$(printf %s "$item" | sed -n 's/.*"work_id": *"\\([^"]*\\)".*/\\1/p')
              [ -n "$id" ] || continue
              claim="$node, $(printf %s "$item" | grep -o '"attempt": *[0-9]*' | head -n 1)"
              post "/work/$id/start" "{$claim}"
              RUN
              post "/work/$id/complete" "{$claim}"
            done
            """;

    private ShellWorker() {}

    /** The fields of a container, in YAML's flow style. It runs the commands for each item, whose id is in $id. */
    static String container(String commands) {
        return "name: worker, image: \"%s\", command: [/bin/sh, -c, %s]"
                .formatted(Release.image("helper"), Serialization.asJson(PROGRAM.replace("RUN", commands)));
    }

    /** Waits for the end of all items, as the agent of that pod reports it. */
    static void assertEachRanOnce(RingRift cluster, String pod, int items, Duration patience) {
        await("the end of all items")
                .atMost(patience)
                .pollInterval(Duration.ofSeconds(2))
                .ignoreExceptions()
                .until(() -> {
                    JsonNode stats = cluster.agent(pod, "/work/stats");
                    return stats.path("completed").asInt()
                                    + stats.path("failed").asInt()
                            == items;
                });
        assertThat(cluster.agent(pod, "/work").path("items")).hasSize(items).allSatisfy(item -> {
            assertThat(item.path("status").asText()).as("%s", item).isEqualTo("completed");
            // Every claim has a new number, also after an interruption that costs no attempt.
            assertThat(item.path("attempt").asInt()).as("%s", item).isOne();
        });
    }
}
