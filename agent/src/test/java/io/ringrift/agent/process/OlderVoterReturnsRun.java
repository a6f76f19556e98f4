package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.Map;

/** In a paused upgrade, the pod of the last older voter is deleted. It has no volume, and returns in its version. */
final class OlderVoterReturnsRun {
    private OlderVoterReturnsRun() {}

    public static void main(String[] arguments) throws Exception {
        Path root = Path.of(arguments[0]);
        try (AgentCluster cluster = LeavingPodsRun.withoutVolumes(root, 3, AgentCluster.THREE_VOTERS)) {
            AgentProcess older = cluster.agent("n-2").use(ReleasedVersion.agentJar("5135b53"));
            AgentProcess newer = cluster.agent("n-0");
            cluster.start().awaitRaft(cluster.agents());
            submit(newer, "before");

            older.stop();
            await("the older voter has left the group")
                    .atMost(AgentCluster.PATIENCE)
                    .ignoreExceptions()
                    .until(() -> LeavingPodsRun.voters(newer) == 2);
            submit(newer, "meanwhile");
            assertThat(new StateClient(newer).get("/work-ended").expect(503).getString("code"))
                    .isEqualTo("UPGRADE_PENDING");

            older.configure(Map.of(
                            "RINGRIFT_DATA_DIR",
                            older.directory().resolve("new").toString()))
                    .start();
            await("the older voter has applied the whole log")
                    .atMost(AgentCluster.PATIENCE)
                    .ignoreExceptions()
                    .until(() -> LeavingPodsRun.voters(older) == 3
                            && new StateClient(older)
                                            .get("/work/meanwhile?consistency=stale")
                                            .status()
                                    == 200);
        }
    }

    private static void submit(AgentProcess agent, String id) {
        new StateClient(agent)
                .post("/work", "{\"work_id\": \"" + id + "\", \"work_type\": \"train\"}")
                .expect(201);
    }
}
