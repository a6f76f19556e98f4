/** All tables of users' data together: what a backup holds and a restore replaces. Pure. */
package io.ringrift.agent.state.tables;
