package io.ringrift.agent.state.model;

import java.util.regex.Pattern;

/** Quotes users' names in the commands that the agent suggests. */
public final class ShellNames {
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.:/-]*");

    private ShellNames() {}

    /** Follows an option in a refusal. The state remembers refusals, so older rules keep their text. */
    public static String argument(String name, Rules rules) {
        return rules.archives() ? argument(name) : " " + name;
    }

    /** Follows an option. With the equals sign, a name that begins with a dash is not taken for another one. */
    public static String argument(String name) {
        return PLAIN.matcher(name).matches() ? " " + name : "='" + name.replace("'", "'\\''") + "'";
    }
}
