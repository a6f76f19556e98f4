/** Corrects how Ratis reads and confirms its log. Every class here has to be checked when Ratis is upgraded. */
package io.ringrift.agent.ratis.log;
