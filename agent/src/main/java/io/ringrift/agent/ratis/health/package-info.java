/** Measures this voter's disk and links. */
package io.ringrift.agent.ratis.health;
