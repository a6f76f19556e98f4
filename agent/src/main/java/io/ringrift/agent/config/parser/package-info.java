/** Validates documents into a configuration, and decides which changes may apply at run time. Pure. */
package io.ringrift.agent.config.parser;
