/** Which kinds of log entry a leader may write while voters run different versions. Pure. */
package io.ringrift.agent.state.compat;
