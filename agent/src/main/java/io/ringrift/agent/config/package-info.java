/** The agent's configuration as immutable values. Pure. */
package io.ringrift.agent.config;
