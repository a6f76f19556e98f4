/** What jobs print: which parts are kept, at which voters, and what is removed first. It is not part of the replicated state. */
package io.ringrift.agent.output;
