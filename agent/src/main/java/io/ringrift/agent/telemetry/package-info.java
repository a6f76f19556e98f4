/** Log lines and metrics. */
package io.ringrift.agent.telemetry;
