/** What the leader decides about the room for finished work. None of it is replayed, so a release may change it. Pure. */
package io.ringrift.agent.state.room;
