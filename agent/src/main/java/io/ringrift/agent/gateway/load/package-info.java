/** Keeps large answers from filling the heap. */
package io.ringrift.agent.gateway.load;
