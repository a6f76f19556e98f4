package io.ringrift.agent.search;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Makes a schedule from a seed. Each round begins an operation, traps one of its messages, and adds faults at that
 * moment. Like the operator, it raises the stage by one step from a settled cluster, and lowers it at any time.
 */
final class Generator {
    private static final String FOUNDING = "offer offer founded founded vote ballot final final stored epoch";
    private static final String ELECTION =
            "prevote vote ballot final final epoch claim:raft promise:raft announce:raft";
    private static final String NEW_VOTER = "joint joint joint final newcomer newcomer snapshot installed";
    private static final String CATCHING_UP = "snapshot snapshot snapshot:last installed entry";
    private static final String BULLY = "election claim:bully promise:bully announce:bully";
    private static final String REPLICATION = "entry entry entry stored beat forward result";
    private static final String BACKGROUND = "heartbeat hello poll gossip relay other";
    private static final String FAULTS = "none kill kill kill disk disk disk disk restart all network network flap flap"
            + " sync handover handover handover handover voters voters rollback";

    private final SplittableRandom random;
    /** Damage has numbers of its own, so that it changes no other step of a seed. */
    private final SplittableRandom forDamage;

    private boolean hasResults;
    private final List<String> steps = new ArrayList<>();
    private final String members;
    private String voters = "012";
    private Stage stage;
    private boolean founded;
    private boolean recovering;
    private boolean holdsLateMessage;
    private boolean idle;
    private String victim = "from";
    private String operation = "none";

    private Generator(long seed) {
        random = new SplittableRandom(seed);
        forDamage = new SplittableRandom(~seed);
        members = pick("012 012 01234");
        add("seed " + seed, "tolerate missed_trap,recovery");
    }

    static String schedule(long seed) {
        return new Generator(seed).generate();
    }

    private String generate() {
        add("members " + members.length());
        add("clients " + pick("none none lead keys keys keys,results keys,results keys,locks keys,locks,lead,results"));
        hasResults = steps.getLast().endsWith("results");
        add("pause " + pick("60 200 200 500"), "snapshots " + pick("6 12 12 1000 1000"));
        // Long timeouts are cheap, and a busy machine disturbs them least.
        add("profile " + pick("default default default steady patient throttled throttled throttled"));
        voters = pick("0 012 012 012 012 012 " + members);
        add("voters " + voters);
        begin();
        for (int rounds = random.nextInt(1, 4); rounds > 0; rounds--) {
            round();
        }
        releaseLateMessages();
        settle();
        raiseCalmlyTo(Stage.HYBRID);
        add("audit");
        return String.join("; ", steps);
    }

    /** A new cluster starts at its stage. */
    private void begin() {
        stage = Stage.parse(pick("0 2 2 3 4 4 4 4 4 4"));
        add("stage " + stage);
        conditions();
        if (chance(85)) {
            if (chance(60)) {
                networkFault(anyOf(voters), anyOf(members));
            }
            trap(stage.raftRuns() ? FOUNDING : BULLY);
            oneByOne("up");
            strike();
        }
        settle();
    }

    private void round() {
        boolean releases = holdsLateMessage;
        conditions();
        damageResults();
        operation = "none";
        if (chance(12)) {
            loseMajority();
        } else if (chance(stage == Stage.RAFT ? 20 : stage.raftRuns() ? 55 : 70)) {
            changeStage();
        } else if (stage.raftRuns()) {
            raftOperation();
        } else {
            bullyOperation();
        }
        strike();
        if (stage != Stage.RAFT && chance(20)) {
            add("push all", "led");
        }
        if (recovering || chance(70)) {
            settle();
        } else {
            add("heal");
        }
        if (releases) {
            releaseLateMessages();
        }
    }

    private void damageResults() {
        if (hasResults && forDamage.nextBoolean()) {
            String who = List.of("leader", "follower", "all").get(forDamage.nextInt(3));
            add("damage " + who + (forDamage.nextBoolean() ? " missing" : " changed"));
        }
    }

    private void conditions() {
        add("layers "
                + pick("raft raft raft raft,http,swim raft,http,swim raft,http,swim http http,swim raft,http swim"));
        if (chance(25)) {
            add("slow all 0", "slow " + pick("leader follower all all") + " " + pick("5 20 60"));
        }
        boolean slowFollower = founded && chance(20);
        if (slowFollower) {
            add("slow follower " + pick("1500 4000"));
        }
        // A disk that is attached over the network suffers together with it.
        if (chance(slowFollower ? 70 : 10)) {
            add("flaky " + pick("follower all all"));
        }
        idle = chance(30);
        if (idle) {
            add("idle");
        }
    }

    private void raftOperation() {
        operation = voters.length() == 1
                ? "voters"
                : pick("voters voters voters disk disk disk restart handover lag lag write write write");
        switch (operation) {
            case "voters" -> {
                String before = voters;
                chooseVoters();
                trap(voters.length() < before.length() ? "joint joint joint final" : NEW_VOTER);
                add("voters " + voters);
            }
            case "disk" -> {
                settle();
                trap(NEW_VOTER);
                add(pick("wipe replace") + " " + pick("leader follower follower"), "up");
            }
            case "restart" -> {
                trap(ELECTION + " stand goodbye notice");
                add(pick("restart restart kill") + " leader");
            }
            case "handover" -> {
                trap(ELECTION + " stand stand notice");
                add(pick("handover transfer") + " follower");
            }
            case "lag" -> {
                add(
                        pick("isolate isolate kill") + " " + pick("leader follower"),
                        stage.raftDecides() && chance(80) ? "compact" : "sleep 1500");
                trap(CATCHING_UP);
                add("mend", "up");
            }
            default -> {
                trap(chance(80) ? REPLICATION : BACKGROUND);
                // Later requests would make up for what becomes of this one.
                if (idle) {
                    add("write");
                }
            }
        }
    }

    private void bullyOperation() {
        trap(chance(75) ? BULLY + " resign goodbye notice" : BACKGROUND);
        add(chance(40) ? "transfer other" : pick("restart replace") + " acting");
    }

    /** One voter keeps its disk. If the loss is reported, settling raises the recovery generation. */
    private void loseMajority() {
        Stage wanted = chance(50) ? Stage.SWIM : stage;
        settle();
        raiseCalmlyTo(Stage.SHADOW);
        if (stage != wanted) {
            stage = wanted;
            add("stage " + stage, "settle");
        }
        recovering = true;
        if (voters.length() > 1 && chance(80)) {
            add(pick("lose lose delete") + " " + shuffled(voters).substring(voters.length() / 2), "up");
        }
        trap(stage.raftRuns() ? NEW_VOTER + " hello founded" : BACKGROUND);
        if (stage.raftRuns() && chance(70)) {
            add("recover " + anyOf(members));
            oneByOne("push");
        }
    }

    private void changeStage() {
        Stage from = stage;
        if (stage == Stage.RAFT || (stage != Stage.POLLING && chance(25))) {
            // A rollback is usually the answer to a fault.
            if (chance(50)) {
                networkFault("acting", "other");
            }
            stage = lowerStage();
            trap(from.raftDecides() ? BULLY : BACKGROUND);
        } else {
            settle();
            if (chance(50)) {
                overlappingDocuments();
            }
            if (chance(60)) {
                raiseCalmlyTo(Stage.SWIM);
            }
            stage = stage.next();
            trap(
                    switch (stage) {
                        case SHADOW -> founded ? "prevote vote ballot final" : FOUNDING;
                        case HYBRID -> "stand epoch claim:raft promise:raft announce:raft";
                        case RAFT -> REPLICATION;
                        default -> BACKGROUND;
                    });
        }
        add("stage " + stage + " " + anyOf(members));
        oneByOne("push");
    }

    /** A step is taken back before the agents have applied it. */
    private void overlappingDocuments() {
        add("stage " + stage.next());
        if (chance(30)) {
            add("sleep " + pick("1 10 100"));
        }
        add("stage " + stage, "sleep 300", "settle");
    }

    private Stage lowerStage() {
        return chance(30)
                ? stage.lower().getLast()
                : stage.lower().get(random.nextInt(stage.lower().size()));
    }

    private void raiseCalmlyTo(Stage least) {
        while (stage.compareTo(least) < 0) {
            stage = stage.next();
            add("stage " + stage);
            settle();
        }
    }

    /** Reaches the members in any order. The last may have to wait until the cluster heals. */
    private void oneByOne(String verb) {
        for (char node : shuffled(members).substring(chance(30) ? 1 : 0).toCharArray()) {
            add(verb + " " + node);
            if (chance(20)) {
                add("sleep " + pick("40 300 1500"));
            }
        }
    }

    private void trap(String messages) {
        String message = pick(messages);
        String nth = message.equals("joint") || message.equals("final") ? pick("1 1 2 3 3") : pick("1 1 1 2");
        String timing = pick("before before after after after late");
        holdsLateMessage |= timing.equals("late");
        String target = pick("from from from to to to third link link link pair all none");
        victim = List.of("from", "to", "third").contains(target) ? target : pick("from to");
        add(String.join(" ", "trap", message, nth, timing, target));
    }

    /** Waits for the trap and adds faults. A second trap may strike the cluster's reaction to them. */
    private void strike() {
        add("await 4000");
        faults();
        if (chance(30)) {
            trap(stage.raftRuns() ? ELECTION + " joint snapshot entry" : BULLY);
            add("mend", "up", "await 2000");
            faults();
        }
    }

    private void faults() {
        do {
            // Timeouts and step-downs come at any moment of this span.
            if (chance(70)) {
                add("sleep " + random.nextInt(1_300));
            }
            damageResults();
            // A node that cannot be reached often turns out to be gone.
            fault(chance(50) ? victim : pick("from from to to third"));
            // The longest pause outlasts Bully's lease and the delay of a fallback.
            add("sleep " + (chance(stage == Stage.RAFT ? 3 : 12) ? "14000" : pick("10 200 600 1500 3000")));
            if (chance(35)) {
                add(chance(30) ? "push all" : pick("mend up up"));
            }
        } while (chance(35));
    }

    private void fault(String who) {
        // What has begun an operation often happens again while that is under way.
        switch (chance(35) ? operation : pick(FAULTS)) {
            case "kill" -> add("kill " + who);
            case "disk" -> add(pick("wipe wipe replace") + " " + who, "up");
            case "restart" -> add("restart " + who);
            case "all" -> add("kill all", "up");
            case "network" -> networkFault(who, pick("from to third all"));
            case "sync" -> add("slow " + who + " " + pick("300 2500"));
            case "flap" -> add("isolate " + who, "sleep " + pick("100 300 1200"), "mend " + who);
            case "handover" -> {
                // Whoever wants a handover asks again if nothing happens.
                for (int tries = random.nextInt(1, 8); tries > 0; tries--) {
                    add(stage.raftRuns() ? "handover follower" : "transfer other", "sleep 200");
                }
            }
            case "voters" -> {
                // The manual forbids this during a recovery, and the founders must agree on who they are.
                if (founded && !recovering) {
                    chooseVoters();
                    add("voters " + voters);
                }
            }
            case "rollback" -> {
                if (stage != Stage.POLLING) {
                    stage = lowerStage();
                    add("stage " + stage);
                }
            }
            default -> {}
        }
    }

    private void networkFault(String one, String another) {
        add(
                switch (pick("isolate isolate split out in delay")) {
                    case "isolate" -> "isolate " + one;
                    case "split" -> "split " + shuffled(members).substring(0, 2);
                    case "out" -> "cut " + one + " " + another;
                    case "in" -> "cut " + another + " " + one;
                    default -> "delay " + one + " " + another + " " + pick("20 100 400");
                });
    }

    /** The operator takes the first pods. Without it, any members may vote. */
    private void chooseVoters() {
        String before = voters;
        while (voters.equals(before)) {
            int count = Integer.parseInt(pick("1 3 " + members.length()));
            char[] chosen = (chance(20) ? shuffled(members) : members)
                    .substring(0, count)
                    .toCharArray();
            Arrays.sort(chosen);
            voters = new String(chosen);
        }
    }

    private void releaseLateMessages() {
        if (holdsLateMessage) {
            add("release", "sleep 1500");
            holdsLateMessage = false;
        }
    }

    private void settle() {
        if (!steps.getLast().equals("settle")) {
            add("settle");
        }
        founded |= stage.raftRuns();
        recovering &= !stage.raftRuns();
    }

    private void add(String... more) {
        steps.addAll(List.of(more));
    }

    /** A word that is repeated is picked more often. */
    private String pick(String words) {
        String[] choices = words.split(" ");
        return choices[random.nextInt(choices.length)];
    }

    private String anyOf(String nodes) {
        return shuffled(nodes).substring(0, 1);
    }

    private String shuffled(String nodes) {
        List<String> order = Arrays.asList(nodes.split(""));
        Collections.shuffle(order, random);
        return String.join("", order);
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }
}
