package io.ringrift.agent.process;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shows {@code AnswerCheck} the answers that other tests get mostly through a client, where it cannot see them. */
class ContractIT {
    private static final String REQUESTS = """
            200 POST /leader/tasks/a/renew {"grace_ms": 0}
            200 POST /leader/tasks/a/release
            200 GET /members/n-0/why
            200 GET /raft/reach
            200 GET /kv-changes
            200 POST /work-sweeps/s {"work_type": "t", "heartbeat_seconds": 600, "hold_seconds": 600, "items": [{"number": 0}, {"number": 1}, {"number": 2}]}
            200 POST /work-sweeps/s/heartbeat
            200 POST /work/claim {"node_id": "w", "max": 3}
            201 POST /work {"work_id": "a", "work_type": "t"}
            201 POST /work?if_exists=skip [{"work_id": "a", "work_type": "u"}, {"work_id": "b", "work_type": "t", "depends_on": ["a"]}]
            200 POST /members/x/cordon {"ttl_seconds": 60}
            200 GET /members/work
            200 GET /members/outside
            200 POST /work/s-0/complete {"node_id": "w", "attempt": 1, "next_types": ["t"]}
            200 POST /work-bulk/complete [{"work_id": "a", "node_id": "w", "attempt": 1, "next_types": ["t"]}, {"work_id": "c", "node_id": "w", "attempt": 1}]
            200 POST /work/s-1/start {"node_id": "w", "attempt": 1}
            200 POST /work/s-1/heartbeat {"node_id": "w", "attempt": 1, "progress": 0.5}
            200 POST /work/s-1/output {"node_id": "w", "attempt": 1, "offset": 3, "text": "hello"}
            200 GET /work/s-1/output
            200 POST /work/s-1/fail {"node_id": "w", "attempt": 1, "error": "broken", "retry": false}
            200 POST /work/s-2/postpone {"node_id": "w", "attempt": 1, "after_seconds": 600}
            200 PUT /work-types/t/limit {"limit": 5}
            200 GET /work
            200 GET /work-ended?brief=true
            200 GET /work/stats?by=type
            200 GET /work-sweeps
            200 POST /work/s-1/retry
            200 POST /members/w/evicted {"reason": "drained", "since": "2026-01-02T03:04:05Z"}
            200 POST /work-bulk/cancel {"work_ids": ["b", "c"]}
            """;

    @Test
    void theAnswersOfLeaderTasksSweepsAndWorkersAreAsDocumented(@TempDir Path root) {
        Map<String, String> environment = new HashMap<>(AgentCluster.THREE_VOTERS);
        environment.put("RAFT_VOTERS", "n-0");
        try (AgentCluster cluster = new AgentCluster(root, 1, environment)) {
            cluster.start().awaitRaft(cluster.agents());
            StateClient client = new StateClient(cluster.agent("n-0"));
            REQUESTS.lines()
                    .map(line -> (line + " ").split(" ", 4))
                    .forEach(words -> client.send(words[1], words[2], words[3]).expect(Integer.parseInt(words[0])));
        }
    }
}
