/** What a limited token may do: the table of routes for each role, and the checks of node ids and work types. */
package io.ringrift.agent.api.tokens;
