/** Members, their states, and the table that every failure detector feeds. Pure. */
package io.ringrift.agent.membership;
