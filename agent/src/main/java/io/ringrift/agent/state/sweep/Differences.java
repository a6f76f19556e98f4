package io.ringrift.agent.state.sweep;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Refused;
import io.ringrift.agent.state.model.Rules;
import io.ringrift.agent.state.model.ShellNames;
import io.ringrift.agent.state.model.Sweep;
import io.ringrift.agent.state.model.WorkSummary;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Refuses a submission that reuses a sweep's name for other work, and says what differs. */
public final class Differences {
    /** How much of two configs is shown before and after the place where they part. */
    private static final int CONTEXT_BYTES = 60;

    private final String name;
    private final Rules rules;

    public Differences(String name, Rules rules) {
        this.name = name;
        this.rules = rules;
    }

    public void requireSame(Sweep sweep, Command.NewWork template) {
        if (!sweep.type().equals(template.type())) {
            throw otherType("The sweep " + name, sweep.type(), template);
        }
        Map<String, Long> wanted = Sweep.Options.of(template).byName();
        sweep.options().byName().forEach((field, value) -> {
            if (!value.equals(wanted.get(field))) {
                throw refusal(
                        "The sweep " + name + " has " + field + " " + value + ", not " + wanted.get(field),
                        Map.of("field", field));
            }
        });
    }

    /** @param stored the item's config; empty if it cannot be read */
    public Refused refusal(WorkSummary item, Optional<byte[]> stored, Command.NewWork template, byte[] config) {
        String subject = "The work item " + item.id();
        if (!item.type().equals(template.type())) {
            return otherType(subject, item.type(), template);
        }
        String difference = stored.map(present -> {
                    int at = Arrays.mismatch(present, config);
                    return " has the config " + around(present, at) + ", not " + around(config, at);
                })
                .orElse(" has another config");
        return refusal(subject + difference, Map.of("field", "config", "work_id", item.id()));
    }

    private Refused otherType(String subject, String type, Command.NewWork template) {
        // A limited token may not be allowed to know the other type.
        String present = template.terms().submitter().isEmpty() ? "the work_type " + type : "another work_type";
        return refusal(subject + " has " + present + ", not " + template.type(), Map.of("field", "work_type"));
    }

    private static String around(byte[] config, int at) {
        int from = Math.max(0, at - CONTEXT_BYTES);
        int to = Math.min(config.length, at + CONTEXT_BYTES);
        return (from > 0 ? "..." : "")
                + new String(config, from, to - from, StandardCharsets.UTF_8)
                + (to < config.length ? "..." : "");
    }

    private Refused refusal(String difference, Map<String, String> details) {
        Map<String, String> all = new HashMap<>(details);
        all.put("sweep", name);
        return new Refused(
                Answer.Code.ALREADY_EXISTS,
                difference + ". Nothing was added. Send the same work as before, choose another name, or delete the"
                        + " earlier work with `ringrift work delete --sweep" + ShellNames.argument(name, rules) + "`.",
                all);
    }
}
