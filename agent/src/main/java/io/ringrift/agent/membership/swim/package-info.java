/** Failure detection by SWIM, and its packets. Pure. */
package io.ringrift.agent.membership.swim;
