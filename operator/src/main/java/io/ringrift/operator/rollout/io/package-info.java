/** Connects the roll-out engine to the resource and its annotation. */
package io.ringrift.operator.rollout.io;
