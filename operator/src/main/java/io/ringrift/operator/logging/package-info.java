/** The promised names of loggers. */
package io.ringrift.operator.logging;
