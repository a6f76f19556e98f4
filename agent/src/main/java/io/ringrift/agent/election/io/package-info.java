/** Stores the promised epoch on disk. */
package io.ringrift.agent.election.io;
