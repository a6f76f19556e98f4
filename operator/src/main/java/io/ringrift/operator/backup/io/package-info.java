/** Reads and writes the Jobs of backups and restores. */
package io.ringrift.operator.backup.io;
