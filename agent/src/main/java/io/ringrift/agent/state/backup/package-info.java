/** Snapshots, backups and restores, and the memory that they need. Pure. */
package io.ringrift.agent.state.backup;
