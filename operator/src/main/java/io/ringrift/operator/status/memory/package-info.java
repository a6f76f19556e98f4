/** What the status remembers after the disks or the resource itself are gone. */
package io.ringrift.operator.status.memory;
