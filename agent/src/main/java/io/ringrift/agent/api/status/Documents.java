package io.ringrift.agent.api.status;

import io.ringrift.agent.config.ConfigStatus;
import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.config.Token;
import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.coordinator.AgentView.RaftPeer;
import io.ringrift.agent.coordinator.FallbackState;
import io.ringrift.agent.cpu.CpuUse;
import io.ringrift.agent.election.Leadership;
import io.ringrift.agent.faults.Fault;
import io.ringrift.agent.incidents.Incidents;
import io.ringrift.agent.membership.Member;
import io.ringrift.agent.membership.MemberState;
import io.ringrift.agent.raft.DiskUse;
import io.ringrift.agent.raft.RaftProblem;
import io.ringrift.agent.raft.RaftRole;
import io.ringrift.agent.security.TokenUsage;
import io.ringrift.agent.state.backup.VoterMemory;
import io.ringrift.agent.state.model.RoomCommands;
import io.ringrift.agent.state.tables.StateUse;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;

/** The view as JSON: every document of the read routes, from one immutable value. */
public record Documents(WallClock times, String version) {
    /**
     * @param time this machine's clock at this moment
     * @param state how full the replicated state is; empty where no Raft peer runs
     * @param certificateEnds when the certificate in use expires; empty without TLS
     */
    public JsonObject status(
            AgentView view,
            Duration uptime,
            Instant time,
            Optional<StateUse> state,
            Optional<Instant> certificateEnds) {
        return new JsonObject()
                .put("node_id", view.nodeId())
                .mergeIn(pool(view.config().pool()))
                .put("cluster", view.config().clusterName())
                .put("version", version)
                .put("incarnation", view.incarnation())
                .put("uptime_seconds", uptime.toMillis() / 1000.0)
                .put("time", time.truncatedTo(ChronoUnit.MILLIS).toString())
                .put("leader", leadership(view.leadership(), "id"))
                .put("draining", view.draining())
                .put("config", config(view.configStatus()))
                .put("view_hash", view.viewHash())
                .put(
                        "fallback",
                        new JsonObject()
                                .put("membership", fallback(view.membershipFallback()))
                                .put("consensus", fallback(view.consensusFallback())))
                .put("swim_raft", swimRaft(view))
                .put("disk", view.disk().use().map(Documents::diskUse).orElse(null))
                .put(
                        "disk_problem",
                        view.disk()
                                .problem()
                                .map(problem -> problem.cause().token())
                                .orElse(null))
                .put("replicated_state", state.map(use -> stateUse(use, view)).orElse(null))
                .put(
                        "certificate_not_after",
                        certificateEnds.map(Instant::toString).orElse(null))
                .put("peers", list(peers(view), Documents::peer))
                .put("pools", pools(view));
    }

    public JsonObject members(AgentView view) {
        return new JsonObject()
                .put("members", list(view.members(), this::member))
                .put("view_hash", view.viewHash());
    }

    public JsonObject leader(AgentView view) {
        Optional<String> leader = view.leadership().leader();
        JsonObject document = leadership(view.leadership(), "leader")
                .put("address", leader.flatMap(id -> address(view, id)).orElse(null))
                .put("is_self", view.mayAct());
        putSinceEpoch(document, view.sinceEpoch());
        Optional<String> warning = view.disk().warning();
        warning.ifPresent(text -> document.put("warning", text));
        return message(
                document,
                view.leaderless()
                        .map(why -> warning.map(text -> text + " " + why).orElse(why)));
    }

    /** Only an agent that names itself as the leader has this field. */
    public static JsonObject putSinceEpoch(JsonObject document, long sinceEpoch) {
        return sinceEpoch > 0 ? document.put("since_epoch", sinceEpoch) : document;
    }

    public JsonObject swimStatus(AgentView view) {
        return message(swimHead(view), swimMessage(view))
                .put("membership_mode", view.config().membershipMode().token())
                .put("swim", swim(view.swim()))
                .put("fallback", fallback(view.membershipFallback()))
                .put("config", swimConfig(view));
    }

    public JsonObject swimMembers(AgentView view) {
        return message(swimHead(view), swimMessage(view))
                .put("members", list(view.swim().members(), this::member));
    }

    public JsonObject raftStatus(AgentView view, Optional<StateUse> state) {
        VoterMemory memory = VoterMemory.of(
                Runtime.getRuntime().maxMemory(), state.map(StateUse::heapBytes).orElse(0L));
        JsonObject status = new JsonObject()
                .put("node_id", view.nodeId())
                .put("raft_enabled", view.raft().enabled())
                .put("raft_available", view.raft().available())
                .put("data_lost", view.raft().dataLost())
                .put("lost_state", lostState(view.raft()))
                .put("consensus_mode", view.config().consensusMode().token())
                .mergeIn(raftPeer(view))
                .put("state_room_bytes", memory.room())
                .put("restore_room_bytes", memory.capacity())
                .put("state_heap_bytes", memory.held())
                .put(
                        "finished_room",
                        state.map(use -> finishedRoom(use.finished().ownRoom())).orElse(null))
                .put("fallback", fallback(view.consensusFallback()));
        return message(status, raftMessage(view));
    }

    /** {@code {leader, epoch, source}}; the leader under the name that the document wants. */
    public static JsonObject leadership(Leadership leadership, String leaderKey) {
        return new JsonObject()
                .put(leaderKey, leadership.leader().orElse(null))
                .put("epoch", leadership.epoch())
                .put("source", leadership.source().map(Token::token).orElse(null));
    }

    public static JsonObject cpu(CpuUse use) {
        return new JsonObject()
                .put("limit_millicores", use.limitMillicores())
                .put("throttled", Math.round(use.throttled() * 100) / 100.0)
                .put("short_seconds", use.shortFor().map(Duration::toSeconds).orElse(null));
    }

    public static JsonObject config(ConfigStatus status) {
        return new JsonObject()
                .put("generation", orNull(status.generation()))
                .put("refused", status.refused().map(Documents::refusal).orElse(null));
    }

    /** Gives ages, so that a reader need not trust this machine's clock. */
    public static JsonObject incidents(Incidents incidents, Duration now) {
        return new JsonObject()
                .put("count", incidents.count())
                .put("latest", list(incidents.latest(), incident -> incident(incident, now)));
    }

    private static JsonObject incident(Incidents.Incident incident, Duration now) {
        return new JsonObject()
                .put("kind", incident.kind().token())
                .put("member", incident.member())
                .put("shadow", incident.shadow())
                .put("age_seconds", now.minus(incident.at()).toMillis() / 1000.0);
    }

    public static JsonArray faults(List<Fault> faults) {
        return list(
                faults,
                fault -> new JsonObject()
                        .put("kind", fault.kind().token())
                        .put("member", fault.member())
                        .put("peer", fault.peer().orElse(null))
                        .put("message", fault.message()));
    }

    public static JsonObject tokenRing(TokenUsage.Report report) {
        return new JsonObject()
                .put("revision", orNull(report.revision()))
                .put("lacks_credential", report.lacksCredential())
                .put("used", new JsonArray(report.used()))
                .put("unused", new JsonArray(report.unused()));
    }

    public static JsonObject refusal(ConfigStatus.Refusal refusal) {
        return new JsonObject()
                .put("generation", orNull(refusal.generation()))
                .put("problems", new JsonArray(refusal.problems()));
    }

    private static JsonObject swimRaft(AgentView view) {
        ConsensusMode consensus = view.config().consensusMode();
        // In bully mode Bully decides by wish, which the guide's example calls an active fallback all the same.
        boolean bullyDecides = consensus == ConsensusMode.BULLY
                || consensus == ConsensusMode.HYBRID && view.consensusFallback().active();
        JsonObject raft = new JsonObject()
                .put("enabled", view.raft().enabled())
                .put("available", view.raft().available());
        return new JsonObject()
                .put("membership_mode", view.config().membershipMode().token())
                .put("consensus_mode", consensus.token())
                .put("swim", swim(view.swim()))
                .put(
                        "raft",
                        view.raft().enabled()
                                ? message(raft, view.raft().message())
                                        .put("data_lost", view.raft().dataLost())
                                        .put("lost_state", lostState(view.raft()))
                                        .mergeIn(raftPeer(view))
                                : raft)
                .put(
                        "hybrid_status",
                        new JsonObject()
                                .put(
                                        "swim_fallback_active",
                                        view.membershipFallback().active())
                                .put("raft_fallback_active", bullyDecides));
    }

    private static JsonObject swim(AgentView.SwimView swim) {
        int alive = swim.count(MemberState.ALIVE);
        int suspected = swim.count(MemberState.SUSPECTED);
        int failed = swim.count(MemberState.FAILED);
        return new JsonObject()
                .put("enabled", swim.enabled())
                .put("available", swim.available())
                .put("members", alive + suspected + failed)
                .put("alive", alive)
                .put("suspected", suspected)
                .put("failed", failed);
    }

    private static JsonObject raftPeer(AgentView view) {
        Optional<RaftPeer> peer = view.raft().peer();
        JsonObject json = new JsonObject()
                .put("leader", peer.flatMap(RaftPeer::leader).orElse(null))
                .put("term", peer.map(RaftPeer::term).orElse(0L))
                .put("role", peer.map(RaftPeer::role).orElse(RaftRole.NONE).token())
                .put("voters", new JsonArray(peer.map(RaftPeer::voters).orElse(List.of())))
                .put(
                        "commit_index",
                        peer.map(known -> orNull(known.commitIndex())).orElse(null))
                .put(
                        "applied_index",
                        peer.map(known -> orNull(known.appliedIndex())).orElse(null))
                .put("group", peer.flatMap(RaftPeer::group).orElse(null))
                .put("holds_state", peer.map(RaftPeer::holdsState).orElse(false))
                .put(
                        "disk",
                        peer.flatMap(RaftPeer::diskUse).map(Documents::diskUse).orElse(null));
        if (view.raft().message().isPresent()) {
            json.put("problem", view.raft().problem().map(Documents::problem).orElse(null));
        }
        peer.flatMap(RaftPeer::recovered).ifPresent(from -> json.put("recovered", recovered(from)));
        peer.flatMap(RaftPeer::reach)
                .ifPresent(reach -> json.put(
                        "links",
                        new JsonObject()
                                .put("port", view.config().network().raftPort())
                                .put("reached", new JsonArray(reach.reached()))
                                .put("unreached", new JsonArray(reach.unreached()))));
        return json;
    }

    private static JsonObject problem(RaftProblem problem) {
        return JsonObject.of(
                "code", problem.code().token(), "cluster", problem.cluster().orElse(null));
    }

    private static JsonObject recovered(AgentView.Recovered from) {
        return new JsonObject()
                .put("node", from.nodeId())
                .put("term", from.end().term())
                .put("index", from.end().index())
                .put(
                        "time",
                        from.end().millis() > 0
                                ? Instant.ofEpochMilli(from.end().millis()).toString()
                                : null);
    }

    private static JsonObject diskUse(DiskUse use) {
        return new JsonObject()
                .put("room", use.room().token())
                .put("free_bytes", use.freeBytes())
                .put("used_bytes", use.usedBytes());
    }

    private static JsonObject stateUse(StateUse use, AgentView view) {
        JsonObject work = new JsonObject();
        use.work().forEach((status, count) -> work.put(status.name().toLowerCase(Locale.ROOT), count));
        return new JsonObject()
                .put("bytes", use.bytes())
                .put("limit_bytes", use.limitBytes())
                .put("awaits_restore", use.unused() && view.config().raft().restoreFirst())
                .put("work", work)
                .put(
                        "finished",
                        new JsonObject()
                                .put("items", use.finished().items())
                                .put("bytes", use.finished().bytes())
                                .put("limit_bytes", use.finished().limitBytes()));
    }

    private static JsonObject finishedRoom(RoomCommands.Limit room) {
        return new JsonObject()
                .put("bytes", room.bytes())
                .put("index_bytes", room.indexBytes())
                .put("sweeps", room.records());
    }

    private static JsonObject lostState(AgentView.RaftView raft) {
        return raft.lostState()
                .map(lost -> new JsonObject()
                        .put("group", lost.group())
                        .put("since", lost.since().orElse(null)))
                .orElse(null);
    }

    private JsonObject fallback(FallbackState state) {
        return new JsonObject()
                .put("active", state.active())
                .put("since", state.since().map(times::at).orElse(null))
                .put("reason", state.reason().orElse(null))
                .put("activations", state.activations());
    }

    private JsonObject member(Member member) {
        return new JsonObject()
                .put("node_id", member.nodeId())
                .put("state", member.state().name())
                .put("address", member.address().orElse(null))
                .put("incarnation", member.incarnation())
                .put("source", member.source().token())
                .put("since", times.at(member.since()))
                .put("udp_unreachable", member.udpUnreachable())
                .mergeIn(pool(member.pool()));
    }

    private static JsonObject peer(Member member) {
        Optional<Member.Modes> modes = member.modes();
        return new JsonObject()
                .put("node_id", member.nodeId())
                .put("state", member.state().name())
                .put(
                        "membership_mode",
                        modes.map(known -> known.membership().token()).orElse(null))
                .put(
                        "consensus_mode",
                        modes.map(known -> known.consensus().token()).orElse(null))
                .put(
                        "config_generation",
                        modes.map(known -> orNull(known.configGeneration())).orElse(null));
    }

    private static JsonObject swimHead(AgentView view) {
        return new JsonObject()
                .put("node_id", view.nodeId())
                .put("swim_enabled", view.swim().enabled())
                .put("swim_available", view.swim().available());
    }

    private static JsonObject swimConfig(AgentView view) {
        var swim = view.config().swim();
        return new JsonObject()
                .put("bind_port", view.config().network().swimPort())
                .put("failure_timeout", seconds(swim.failureTimeout()))
                .put("suspicion_timeout", seconds(swim.suspicionTimeout()))
                .put("ping_interval", seconds(swim.pingInterval()));
    }

    private static Optional<String> swimMessage(AgentView view) {
        return view.swim().enabled()
                ? view.swim().message()
                : Optional.of(
                        "SWIM is off; RINGRIFT_SWIM_ENABLED or a RINGRIFT_MEMBERSHIP_MODE of swim or hybrid turns it on.");
    }

    private static Optional<String> raftMessage(AgentView view) {
        return view.raft().enabled()
                ? view.raft().message()
                : Optional.of(
                        "Raft is off; RINGRIFT_RAFT_ENABLED or a RINGRIFT_CONSENSUS_MODE of raft or hybrid turns it on.");
    }

    private static JsonObject message(JsonObject document, Optional<String> message) {
        message.ifPresent(text -> document.put("message", text));
        return document;
    }

    private static Optional<String> address(AgentView view, String nodeId) {
        return view.members().stream()
                .filter(member -> member.nodeId().equals(nodeId))
                .findFirst()
                .flatMap(Member::address);
    }

    private static List<Member> peers(AgentView view) {
        return view.members().stream()
                .filter(member ->
                        !member.nodeId().equals(view.nodeId()) && member.pool().isEmpty())
                .toList();
    }

    /** The field that only pool members have. */
    public static JsonObject pool(Optional<String> pool) {
        return pool.map(name -> JsonObject.of("pool", name)).orElseGet(JsonObject::new);
    }

    /** Pool members are only counted here, so that the status stays small however many there are. */
    private static JsonArray pools(AgentView view) {
        Map<String, JsonObject> pools = new TreeMap<>();
        for (Member member : view.members()) {
            member.pool().ifPresent(name -> {
                JsonObject counts = pools.computeIfAbsent(name, Documents::emptyPool);
                String state = member.state().name().toLowerCase(Locale.ROOT);
                counts.put(state, counts.getInteger(state) + 1);
            });
        }
        return new JsonArray(List.copyOf(pools.values()));
    }

    private static JsonObject emptyPool(String name) {
        JsonObject counts = new JsonObject().put("name", name);
        for (MemberState state : MemberState.values()) {
            counts.put(state.name().toLowerCase(Locale.ROOT), 0);
        }
        return counts;
    }

    private static <T> JsonArray list(List<T> values, Function<T, JsonObject> document) {
        JsonArray array = new JsonArray();
        values.forEach(value -> array.add(document.apply(value)));
        return array;
    }

    private static double seconds(Duration duration) {
        return duration.toMillis() / 1000.0;
    }

    private static Long orNull(OptionalLong value) {
        return value.isPresent() ? value.getAsLong() : null;
    }
}
