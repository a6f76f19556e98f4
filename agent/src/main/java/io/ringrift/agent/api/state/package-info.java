/** The routes of keys, work, jobs and locks. They turn requests into commands, and answers into JSON. */
package io.ringrift.agent.api.state;
