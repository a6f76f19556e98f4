/** Locks with a time to live and fencing tokens. Pure. */
package io.ringrift.agent.state.locks;
