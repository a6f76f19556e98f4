/** Publishes the current faults. */
package io.ringrift.agent.faults.io;
