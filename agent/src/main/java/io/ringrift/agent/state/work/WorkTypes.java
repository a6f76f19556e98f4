package io.ringrift.agent.state.work;

import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.RowCodec;
import io.ringrift.agent.state.codec.TableReader;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.RecentChanges;
import io.ringrift.agent.state.model.Refused;
import io.ringrift.agent.state.model.RoomCommands;
import io.ringrift.agent.state.model.TypeCounts;
import io.ringrift.agent.state.model.TypeRule;
import io.ringrift.agent.state.model.WorkItem;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/** The limits and pauses of work types, and the counts by type. */
public final class WorkTypes {
    /** The most types that can have a rule, and the most that one answer counts. */
    public static final int MAX_TYPES = 1_000;

    private final WorkIndex index;
    private final ClaimLanes lanes;
    private final StoppingJobs stopping;
    private final Map<String, TypeRule> rules = new TreeMap<>();

    WorkTypes(WorkTable table, StoppingJobs stopping) {
        this.index = table.index;
        this.lanes = table.lanes;
        this.stopping = stopping;
    }

    public Answer limit(String type, OptionalLong limit, long now) {
        return set(new TypeRule(type, limit, rule(type).paused()), now);
    }

    public Answer pause(String type, boolean paused, long now) {
        return set(new TypeRule(type, rule(type).limit(), paused), now);
    }

    private Answer set(TypeRule rule, long now) {
        if (rule.equals(TypeRule.none(rule.type()))) {
            rules.remove(rule.type());
        } else if (rules.size() < MAX_TYPES || rules.containsKey(rule.type())) {
            rules.put(rule.type(), rule);
        } else {
            throw new Refused(
                    Answer.Code.LIMIT_EXCEEDED,
                    MAX_TYPES + " work types have a limit or are paused, which is the most. Remove one first"
                            + " (DELETE /work-types/TYPE/limit, DELETE /work-types/TYPE/pause).");
        }
        index.changedTypes.add(rule.type());
        return new Answer.Type(counts(rule.type(), now));
    }

    /** The types whose items or rules changed last. */
    public RecentChanges changes() {
        return index.changedTypes;
    }

    /** Counts these types or, if none is named, those with the most unfinished work. */
    public Answer count(Set<String> named, long now) {
        List<TypeCounts> all = named.isEmpty()
                ? all(now)
                : named.stream().map(type -> counts(type, now)).toList();
        int shown = Math.min(all.size(), MAX_TYPES);
        return new Answer.Types(all.subList(0, shown), all.size() - shown, index.counts());
    }

    /** Every type that has work or a rule, those with the most unfinished work first. */
    public List<TypeCounts> all(long now) {
        Set<String> types = new HashSet<>(index.types());
        types.addAll(rules.keySet());
        return types.stream()
                .sorted(Comparator.comparingLong(
                                (String type) -> -index.type(type).unfinished())
                        .thenComparing(Comparator.naturalOrder()))
                .map(type -> counts(type, now))
                .toList();
    }

    /** The types that have pending items whose results would have no room. */
    public List<RoomCommands.WaitingType> waitingForRoom() {
        return lanes.typesUnderPressure().stream()
                .sorted()
                .map(type -> new RoomCommands.WaitingType(type, lanes.withheld(type, false)))
                .filter(type -> type.items() > 0)
                .limit(MAX_TYPES)
                .toList();
    }

    /** The first item of each lane that waits for room. */
    public List<WorkItem> firstWaitingForRoom() {
        return lanes.typesUnderPressure().stream().flatMap(lanes::withheldHeads).toList();
    }

    /** Whether one more item of this type may be claimed. */
    boolean isOpen(String type) {
        TypeRule rule = rules.get(type);
        return rule == null || rule.allows(running(type)) > 0;
    }

    /** How many items claims of these types would get; with no type named, claims of any type. */
    long offered(Set<String> types, Set<String> spared) {
        if (!types.isEmpty()) {
            return types.stream()
                    .mapToLong(type -> offered(type, spared.contains(type)))
                    .sum();
        }
        Set<String> restricted = new HashSet<>(rules.keySet());
        restricted.addAll(lanes.typesUnderPressure());
        long withheld = restricted.stream()
                .mapToLong(type -> index.type(type).claimable() - offered(type, false))
                .sum();
        return index.claimable() - withheld;
    }

    private long offered(String name, boolean spared) {
        return Math.min(
                index.type(name).claimable() - lanes.withheld(name, spared),
                rule(name).allows(running(name)));
    }

    private long running(String type) {
        return index.type(type).held() + stopping.count(type);
    }

    TypeCounts counts(String type, long now) {
        return index.type(type).counts(rule(type), lanes.withheld(type, false), now);
    }

    TypeRule rule(String type) {
        return rules.getOrDefault(type, TypeRule.none(type));
    }

    public boolean hasRules() {
        return !rules.isEmpty();
    }

    public void write(Encoder out, RowCodec<TypeRule> codec) throws IOException {
        out.many(rules.values(), codec::write);
    }

    public TableReader rows(RowCodec<TypeRule> codec) {
        return new TableReader(in -> {}, in -> {
            TypeRule rule = codec.read(in);
            rules.put(rule.type(), rule);
        });
    }
}
