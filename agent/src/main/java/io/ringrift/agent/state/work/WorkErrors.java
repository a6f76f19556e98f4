package io.ringrift.agent.state.work;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Refused;
import io.ringrift.agent.state.model.WorkSummary;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;

/** Words the errors that the queue itself stores in work items or refuses commands with. */
public final class WorkErrors {
    private WorkErrors() {}

    /** Encodes a JSON text; ids may have any character in them. */
    public static byte[] quoted(String why) {
        StringBuilder json = new StringBuilder("\"");
        for (int i = 0; i < why.length(); i++) {
            char c = why.charAt(i);
            boolean plain = c >= ' ' && c != '"' && c != '\\';
            json.append(plain ? String.valueOf(c) : String.format("\\u%04x", (int) c));
        }
        return json.append('"').toString().getBytes(StandardCharsets.UTF_8);
    }

    static Refused wrongState(WorkSummary item, String what) {
        return new Refused(
                Answer.Code.WRONG_STATE,
                "Work " + item.id() + " is " + status(item) + ", so it cannot be " + what + ".",
                Map.of("work_id", item.id(), "status", status(item)));
    }

    public static String status(WorkSummary item) {
        return item.status().name().toLowerCase(Locale.ROOT);
    }
}
