/** The binary encoding of entries, answers and snapshots. Pure. */
package io.ringrift.agent.state.codec;
