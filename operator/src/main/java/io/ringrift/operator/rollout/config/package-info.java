/** The configuration documents that a roll-out hands to the agents. Pure. */
package io.ringrift.operator.rollout.config;
