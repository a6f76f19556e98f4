/** Tokens with limited rights, as the configuration lists them. */
package io.ringrift.agent.config.tokens;
