/** The event loop that runs the coordinator and carries out its effects. */
package io.ringrift.agent.runtime;
