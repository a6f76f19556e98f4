/** How Ratis is configured: properties, TLS and metrics. */
package io.ringrift.agent.ratis.settings;
