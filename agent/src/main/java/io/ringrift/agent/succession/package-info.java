/** Decides when the function of a client's {@code lead} may start after a change of leader. See docs/internals/succession.md. */
package io.ringrift.agent.succession;
