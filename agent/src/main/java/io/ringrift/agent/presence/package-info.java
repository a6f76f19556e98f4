/** Decides which members are peers: those in whose pods a program follows {@code POST /peers}. */
package io.ringrift.agent.presence;
