/** The files of finished work on a voter's volume. */
package io.ringrift.agent.state.finished.io;
