package io.ringrift.operator.podupdate;

/**
 * A voter that could run on a node, or in a zone, without another voter.
 *
 * @param why it should move, as a clause such as "it shares node a with demo-1, which votes too"
 */
public record MisplacedVoter(String member, String why) {}
