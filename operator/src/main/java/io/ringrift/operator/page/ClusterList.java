package io.ringrift.operator.page;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ringrift.operator.api.ConsensusStatus;
import io.ringrift.operator.api.MembershipStatus;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.observation.AgentFigures;
import io.ringrift.operator.observation.AgentFigures.State;
import io.ringrift.operator.observation.AgentReply;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * All clusters in brief.
 *
 * @param clusters the first {@link #LONGEST} by namespace and name
 * @param total how many there are
 */
public record ClusterList(List<Brief> clusters, int total) {
    /** So many are listed: some 400 bytes each while they are well. */
    public static final int LONGEST = 1_000;

    /**
     * One cluster. What is not known yet is null.
     *
     * @param stage the actual stage, and where it should be while that differs: {@code 1->2}
     * @param alive members alive of all wanted ones: {@code 5/5}
     * @param leader its node id
     * @param membership as in the status; from this and {@code consensus} the page makes a row as it makes a cluster's view
     */
    public record Brief(
            String namespace,
            String name,
            Phase phase,
            String stage,
            String alive,
            String leader,
            Long epoch,
            @JsonInclude(JsonInclude.Include.NON_NULL) MembershipStatus membership,
            @JsonInclude(JsonInclude.Include.NON_NULL) ConsensusStatus consensus) {

        /** What the resource's status says. */
        public static Brief of(RingRiftCluster cluster) {
            RingRiftClusterStatus status = cluster.knownStatus();
            var summary = Optional.ofNullable(status.summary());
            var consensus = Optional.ofNullable(status.consensus());
            return new Brief(
                    cluster.getMetadata().getNamespace(),
                    cluster.getMetadata().getName(),
                    status.phase(),
                    summary.map(known -> known.stage()).orElse(null),
                    summary.map(known -> known.alive()).orElse(null),
                    consensus.map(known -> known.leader()).orElse(null),
                    consensus.map(known -> known.epoch()).orElse(null),
                    status.membership(),
                    status.consensus());
        }
    }

    /**
     * One cluster with the public part of its status, and what its agents said last.
     *
     * @param stage the wanted one; null where this operator cannot read the spec
     * @param members nobody before each agent was asked once
     * @param work how many pieces there are, by status; null while there is no replicated state
     * @param notice why this view is incomplete; null if it is complete
     * @param agentPage the address of an agent's page; only the local mode has one that a browser can reach
     */
    public record Detail(
            String namespace,
            String name,
            Integer stage,
            RingRiftClusterStatus status,
            List<MemberBrief> members,
            Map<String, Long> work,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<PoolBrief> pools,
            @JsonInclude(JsonInclude.Include.NON_NULL) String notice,
            @JsonInclude(JsonInclude.Include.NON_NULL) String agentPage) {

        /** Of what the resource says, and the agents. */
        public static Detail of(
                RingRiftCluster cluster,
                Map<String, AgentReply> replies,
                Collection<AgentFigures> figures,
                List<RingRiftPool> pools) {
            return new Detail(
                    cluster.getMetadata().getNamespace(),
                    cluster.getMetadata().getName(),
                    cluster.getSpec() == null ? null : cluster.getSpec().stage(),
                    PublicStatus.of(cluster.knownStatus()),
                    MemberBrief.of(replies),
                    AgentFigures.newest(figures).map(State::work).orElse(null),
                    PoolBrief.of(cluster, pools),
                    null,
                    null);
        }

        /** The view of a standby operator, which polls no agents and watches no pools. */
        public Detail atStandby(String operatorNamespace, String activePod) {
            String advice = "This operator is a standby. For members, work and pools, run: kubectl port-forward -n "
                    + operatorNamespace + " " + activePod + " 8080";
            return new Detail(namespace, name, stage, status, members, work, pools, advice, agentPage);
        }

        public Detail withAgentPage(String url) {
            return new Detail(namespace, name, stage, status, members, work, pools, notice, url);
        }
    }
}
