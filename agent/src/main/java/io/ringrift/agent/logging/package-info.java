/** The promised names of loggers. */
package io.ringrift.agent.logging;
