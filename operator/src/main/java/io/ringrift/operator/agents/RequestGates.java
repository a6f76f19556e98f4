package io.ringrift.operator.agents;

import io.ringrift.operator.observation.AgentReply;
import io.ringrift.operator.observation.AgentReply.Reported;

/**
 * Requests to agents that answer never wait for agents that do not: a request to one that hangs keeps its place for seconds.
 *
 * @param answering for those that answered the last time
 * @param unknown for those that were not asked yet
 * @param silent for the others
 */
record RequestGates(RequestGate answering, RequestGate unknown, RequestGate silent) {
    /** Agents that are new come in crowds, and each costs a handshake: were more under way than a slow processor gets done in two seconds, none would be done. */
    static RequestGates open() {
        return new RequestGates(new RequestGate(64), new RequestGate(8), new RequestGate(8));
    }

    /** @param last what became of asking that agent the last time; null: nobody has */
    RequestGate of(AgentReply last) {
        if (last == null) {
            return unknown;
        }
        return last instanceof Reported ? answering : silent;
    }
}
