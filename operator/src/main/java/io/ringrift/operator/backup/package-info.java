/** Scheduled backups and automatic restores: their Jobs, and what those mean for the status. Pure. */
package io.ringrift.operator.backup;
