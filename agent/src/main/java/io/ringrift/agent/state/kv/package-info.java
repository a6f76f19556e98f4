/** Keys with versions. Pure. */
package io.ringrift.agent.state.kv;
