/** Failure detection by HTTP polling. Pure. */
package io.ringrift.agent.membership.polling;
