/** Values about the past of work items: their attempts, the order in which they ended, and how long they stay. Pure. */
package io.ringrift.agent.state.timeline;
