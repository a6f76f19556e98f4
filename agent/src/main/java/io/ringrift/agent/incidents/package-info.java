/** What went wrong although nobody asked for it. A soak counts these incidents. */
package io.ringrift.agent.incidents;
