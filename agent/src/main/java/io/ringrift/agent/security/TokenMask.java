package io.ringrift.agent.security;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringrift.agent.config.Secret;
import io.ringrift.agent.config.tokens.LimitedTokens;
import java.util.BitSet;
import java.util.List;

/**
 * Replaces tokens with asterisks, one for each character, so that offsets and size limits still hold.
 *
 * <p>Shorter pieces than those below stay. Masking them would hide innocent text, and whoever can make a job print a
 * guess could learn the token from what is masked.
 *
 * @param secrets are masked whole, and in pieces
 * @param limited are known only by their hashes, so they are masked only whole
 */
public record TokenMask(List<Secret> secrets, LimitedTokens limited) {
    /** What is left of a token where a worker has shortened an error, or a tool has wrapped a line. */
    private static final int PIECE = 16;

    /** A piece that may continue in the neighbouring part of the output. */
    private static final int PIECE_AT_EDGE = 8;

    private static final int WHOLE = Integer.MAX_VALUE;
    private static final byte MASK = '*';

    /** Masks a part of a longer text. The result has the same length. */
    public byte[] inPart(byte[] text) {
        byte[] masked = text.clone();
        find(text, PIECE, true).stream().forEach(index -> masked[index] = MASK);
        return masked;
    }

    /** Masks the strings of a JSON value that people read, such as an error. */
    public byte[] inMessage(byte[] json) {
        return inJson(json, PIECE);
    }

    /** Masks only whole tokens in the strings of a JSON value, because programs depend on all the rest. */
    public byte[] inData(byte[] json) {
        return inJson(json, WHOLE);
    }

    private byte[] inJson(byte[] json, int shortest) {
        return JsonStrings.replace(json, find(JsonStrings.characters(json), shortest, false), MASK);
    }

    private BitSet find(byte[] text, int shortest, boolean continues) {
        BitSet found = new BitSet();
        for (Secret secret : secrets) {
            byte[] token = secret.reveal().getBytes(UTF_8);
            Search search = new Search(text, token, Math.min(shortest, token.length), continues, found);
            // Every piece that is long enough covers one of these positions.
            for (int at = 0; at < text.length; at += search.shortest()) {
                search.around(at);
            }
            if (continues && text.length > 0) {
                search.around(text.length - 1);
            }
        }
        limited.findIn(new String(text, US_ASCII)).forEach(match -> found.set(match.start(), match.end()));
        return found;
    }

    private record Search(byte[] text, byte[] token, int shortest, boolean continues, BitSet found) {
        /** Marks the pieces of the token that cover a position of the text. */
        void around(int at) {
            for (int inToken = 0; inToken < token.length; inToken++) {
                if (token[inToken] == text[at]) {
                    extend(at, at - inToken);
                }
            }
        }

        /** @param start where the token would begin, which may be before the text */
        private void extend(int at, int start) {
            int first = Math.max(start, 0);
            int end = Math.min(start + token.length, text.length);
            int from = at;
            while (from > first && text[from - 1] == token[from - 1 - start]) {
                from--;
            }
            int to = at;
            while (to < end && text[to] == token[to - start]) {
                to++;
            }
            boolean isCutOff = continues && from == first && to == end;
            if (to - from >= (isCutOff ? PIECE_AT_EDGE : shortest)) {
                found.set(from, to);
            }
        }
    }
}
