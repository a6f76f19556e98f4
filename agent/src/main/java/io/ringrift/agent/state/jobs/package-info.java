/** Jobs and the nodes that they were given to. Pure. */
package io.ringrift.agent.state.jobs;
