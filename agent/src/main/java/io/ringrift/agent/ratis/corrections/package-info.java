/** Corrections of faults in Ratis 3.3.1. docs/internals/ratis-upgrade.md gives the symptom, cause and test of each. */
package io.ringrift.agent.ratis.corrections;
