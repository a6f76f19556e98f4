/** The operations on durations that Java lacks. Pure. */
package io.ringrift.agent.time;
