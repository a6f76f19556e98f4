/** The work queue. Pure. */
package io.ringrift.agent.state.work;
