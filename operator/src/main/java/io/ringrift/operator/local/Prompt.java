package io.ringrift.operator.local;

import io.ringrift.operator.api.Modes;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.local.Actions.Effect;
import io.ringrift.operator.local.Actions.Fault;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/** Runs the commands on standard input. Unless a person types them, each waits for the effect of the one before. */
final class Prompt {
    static final String HELP = """
              stage N        go to a stage from 0 to 4, or retry it
              kill NODE      kill an agent; NODE is a member's name, or leader
              freeze NODE    stop an agent without closing its connections
              start NODE     restart or unfreeze an agent; also: start all
              block NODE     at stage 0, occupy its SWIM port, so that stage 1 fails and is rolled back
              unblock NODE   free the port
              status, help, quit\
            """;

    private final LocalCluster cluster;
    private final Actions actions;
    private final Terminal terminal;
    private final boolean typed =
            Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();

    Prompt(LocalCluster cluster, Actions actions, Terminal terminal) {
        this.cluster = cluster;
        this.actions = actions;
        this.terminal = terminal;
    }

    /** Returns the exit status. A script ends at its first error. */
    int run() throws IOException, InterruptedException {
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        boolean commanded = typed;
        for (Optional<String> line = next(input); line.isPresent(); line = next(input)) {
            String command = line.get().replaceFirst("#.*", "").strip();
            if (command.equals("quit") || command.equals("exit")) {
                return 0;
            }
            if (command.isEmpty()) {
                continue;
            }
            commanded = true;
            try {
                Effect effect = execute(List.of(command.split("\\s+")));
                if (!typed) {
                    effect.await();
                }
            } catch (LocalException e) {
                terminal.problem(e.getMessage());
                if (!typed) {
                    return 1;
                }
            }
        }
        if (!commanded) {
            // A service or a background job has no input, and runs until it gets a signal.
            new CountDownLatch(1).await();
        }
        return 0;
    }

    private Optional<String> next(BufferedReader input) throws InterruptedException {
        terminal.setPrompting(typed);
        while (true) {
            try {
                return Optional.ofNullable(input.readLine());
            } catch (IOException e) {
                // A background job cannot read from its terminal until it is brought to the foreground.
                terminal.setPrompting(false);
                Thread.sleep(Duration.ofSeconds(1));
            }
        }
    }

    private Effect execute(List<String> words) throws IOException, InterruptedException {
        String argument = words.getLast();
        switch (words.size() == 2 ? words.getFirst() + " _" : words.size() == 1 ? argument : "") {
            case "stage _" -> {
                return actions.stage(Options.number("stage", argument, 0, Modes.LAST_STAGE));
            }
            case "kill _" -> {
                return actions.inject(Fault.KILL, actions.member(argument))::join;
            }
            case "freeze _" -> {
                return actions.inject(Fault.FREEZE, actions.member(argument))::join;
            }
            case "start _" -> {
                return argument.equals("all") ? startAll() : actions.start(actions.member(argument));
            }
            case "block _" -> {
                AgentProcess agent = actions.member(argument);
                agent.block();
                terminal.event("The SWIM port of " + agent.name() + " is occupied. Now try: stage 1");
            }
            case "unblock _" -> {
                AgentProcess agent = actions.member(argument);
                agent.unblock();
                terminal.event("The SWIM port of " + agent.name() + " is free.");
            }
            case "status" -> terminal.print(status());
            case "help" -> terminal.print(HELP);
            default ->
                throw new LocalException("\"" + String.join(" ", words) + "\" is not a command; allowed:\n" + HELP);
        }
        return Effect.NONE;
    }

    private Effect startAll() throws IOException, InterruptedException {
        List<Effect> effects = new ArrayList<>();
        for (AgentProcess agent : cluster.members().all()) {
            if (Actions.isDown(agent)) {
                effects.add(actions.start(agent));
            }
        }
        return () -> {
            for (Effect effect : effects) {
                effect.await();
            }
        };
    }

    private String status() {
        Snapshot now = cluster.snapshot();
        RingRiftClusterStatus status = now.resource().knownStatus();
        Map<String, String> states = now.seen().states();
        var text =
                new StringBuilder(now.phase().word() + ": " + status.rollout().message());
        for (AgentProcess agent : cluster.members().all()) {
            text.append("\n  %s  %s  %-9s  %s%s%s"
                    .formatted(
                            agent.name(),
                            Ports.url(agent.port()),
                            states.getOrDefault(agent.name(), "unknown"),
                            agent.pid().map(pid -> "pid " + pid).orElse("not running"),
                            agent.isFrozen() ? ", frozen" : "",
                            now.seen().leader().equals(Optional.of(agent.name())) ? ", leader" : ""));
        }
        return text.toString();
    }
}
