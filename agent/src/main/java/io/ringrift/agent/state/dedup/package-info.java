/** Remembers answers, so that a repeated request is applied once. Pure. */
package io.ringrift.agent.state.dedup;
