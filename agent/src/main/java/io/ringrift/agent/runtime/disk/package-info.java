/** Probes the data directory, keeps it writable for its group, and tells other members of its problems. */
package io.ringrift.agent.runtime.disk;
