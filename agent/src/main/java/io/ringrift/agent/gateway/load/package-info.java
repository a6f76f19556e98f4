/** Keeps large answers and large results from filling the heap and the log. */
package io.ringrift.agent.gateway.load;
