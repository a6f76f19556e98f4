/** Finished work: its index in the heap, and where its rows are. Pure; the files are in {@code io}. */
package io.ringrift.agent.state.finished;
