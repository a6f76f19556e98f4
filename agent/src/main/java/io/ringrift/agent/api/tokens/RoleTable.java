package io.ringrift.agent.api.tokens;

import static io.ringrift.agent.config.tokens.LimitedToken.Role.READ;
import static io.ringrift.agent.config.tokens.LimitedToken.Role.SUBMIT;
import static io.ringrift.agent.config.tokens.LimitedToken.Role.WORKER;

import io.ringrift.agent.config.tokens.LimitedToken;
import io.ringrift.agent.config.tokens.LimitedToken.Role;
import java.util.List;
import java.util.Set;

/** The routes that each role may use. A route that is not listed is refused for all. SECURITY.md has the same table. */
final class RoleTable {
    /** What the routes of a row show or change. */
    private enum Subject {
        /** Work items, narrowed to the token's types; or nothing at all. */
        WORK,
        /** Other state. It has no type, so a token that is limited to types may not read it. */
        STATE,
        /** Members, addresses and metrics. The outside port does not serve them. */
        CLUSTER
    }

    private record Row(Set<Role> roles, Subject subject, Set<String> routes) {
        Row(Set<Role> roles, Subject subject, String... routes) {
            this(roles, subject, Set.of(routes));
        }
    }

    private static final List<Row> ROWS = List.of(
            new Row(
                    Set.of(WORKER, SUBMIT, READ),
                    Subject.WORK,
                    "GET /",
                    "GET /health/live",
                    "GET /work/stats",
                    "GET /work/{id}"),
            new Row(
                    Set.of(WORKER),
                    Subject.WORK,
                    "POST /work/claim",
                    "POST /work/{id}/start",
                    "POST /work/{id}/heartbeat",
                    "POST /work/{id}/output",
                    "POST /work/{id}/complete",
                    "POST /work/{id}/fail",
                    "POST /work/{id}/postpone",
                    "POST /work/{id}/release",
                    "POST /work-bulk/complete"),
            new Row(
                    Set.of(SUBMIT, READ),
                    Subject.WORK,
                    "GET /work",
                    "GET /work-ended",
                    "GET /work-sweeps",
                    "GET /work-sweeps/{name}",
                    "GET /work/{id}/output"),
            new Row(
                    Set.of(SUBMIT),
                    Subject.WORK,
                    "POST /work",
                    "POST /work-sweeps/{name}",
                    "POST /work-sweeps/{name}/heartbeat",
                    "POST /work/{id}/cancel",
                    "POST /work/{id}/retry",
                    "DELETE /work/{id}",
                    "POST /work-bulk/cancel",
                    "POST /work-bulk/retry",
                    "POST /work-bulk/delete",
                    "POST /work-bulk/acknowledge"),
            new Row(
                    Set.of(READ),
                    Subject.STATE,
                    "GET /kv",
                    "GET /kv/{key}",
                    "GET /kv-changes",
                    "GET /locks/{name}",
                    "GET /jobs",
                    "GET /members/work",
                    "GET /members/outside",
                    "GET /members/{id}/cordon",
                    "GET /raft/suspended"),
            new Row(
                    Set.of(READ),
                    Subject.CLUSTER,
                    "GET /status",
                    "GET /members",
                    "GET /members/{id}/why",
                    "GET /peers",
                    "GET /leader",
                    "GET /events",
                    "GET /metrics",
                    "GET /health/ready",
                    "GET /health/leader",
                    "GET /health/startup",
                    "GET /openapi.json",
                    "GET /ui",
                    "GET /raft/status",
                    "GET /swim/status",
                    "GET /swim/members",
                    "GET /swim/instance"));

    private RoleTable() {}

    /** @param route the method and the path's template */
    static boolean allows(LimitedToken token, String route, boolean outside) {
        return ROWS.stream()
                .filter(row ->
                        row.roles().contains(token.role()) && row.routes().contains(route))
                .anyMatch(row -> switch (row.subject()) {
                    case WORK -> true;
                    case STATE -> token.types().isEmpty();
                    case CLUSTER -> !outside;
                });
    }
}
