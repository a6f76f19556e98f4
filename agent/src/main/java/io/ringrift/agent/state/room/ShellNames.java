package io.ringrift.agent.state.room;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Quotes users' names in the commands that the agent suggests. */
public final class ShellNames {
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.:/-]*");

    /** A name may contain a backtick, so its end is known by the words that follow the command. */
    private static final Pattern SUGGESTED =
            Pattern.compile("(?s)(`ringrift work (?:delete|release) --(?:sweep|type)) (.+?)"
                    + "(?=`(?: lets its held results| deletes its items\\.|\\. More memory|\\.\\z))");

    private ShellNames() {}

    /** Stored logs replay a refusal byte for byte, so its names are quoted only on the way to the caller. */
    public static String quotedIn(String refusal) {
        return SUGGESTED
                .matcher(refusal)
                .replaceAll(command -> Matcher.quoteReplacement(command.group(1) + argument(command.group(2))));
    }

    /** Follows an option. With the equals sign, a name that begins with a dash is not taken for another one. */
    static String argument(String name) {
        return PLAIN.matcher(name).matches() ? " " + name : "='" + name.replace("'", "'\\''") + "'";
    }
}
