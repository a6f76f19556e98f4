/** Decides when the leader hands over because a program in its pod has ended. See docs/internals/succession.md. */
package io.ringrift.agent.handover;
