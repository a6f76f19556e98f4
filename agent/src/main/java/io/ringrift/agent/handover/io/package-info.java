/** Follows the connections of leading programs, exchanges their counts with other agents, and hands over. */
package io.ringrift.agent.handover.io;
