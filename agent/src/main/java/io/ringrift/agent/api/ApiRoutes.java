package io.ringrift.agent.api;

import io.ringrift.agent.api.output.OutputRoutes;
import io.ringrift.agent.api.state.StateRoutes;
import io.ringrift.agent.api.tokens.ReportMasking;
import io.ringrift.agent.http.RouteTable;
import java.util.List;

/** Joins the routes of all features into one table. */
final class ApiRoutes {
    private ApiRoutes() {}

    /** The state's routes come first, because they are called thousands of times a second. */
    static RouteTable of(
            AgentRoutes agent,
            LeaderRoutes leader,
            PeerRoutes peers,
            SwimRoutes swim,
            StateRoutes state,
            OutputRoutes output,
            RaftRoutes raft,
            ReportMasking masking) {
        return RouteTable.of(List.of(
                masking.around(state.table()),
                masking.around(output.table()),
                agent.table(),
                leader.table(),
                peers.table(),
                swim.table(),
                raft.table()));
    }
}
