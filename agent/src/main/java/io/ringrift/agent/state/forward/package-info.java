/** The messages by which agents forward requests and long polls to the leader. Pure. */
package io.ringrift.agent.state.forward;
