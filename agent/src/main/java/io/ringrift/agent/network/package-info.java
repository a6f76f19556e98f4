/** Name lookups, local addresses and event loops. */
package io.ringrift.agent.network;
