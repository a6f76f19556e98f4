/** Leadership and its epoch, whichever protocol elected the leader. Pure. */
package io.ringrift.agent.election;
