/** The program of the operator's backup and restore Jobs: it moves backups between a cluster and a directory. */
package io.ringrift.agent.backup;
