/** Puts the agent into such a workload, and takes it out again. */
package io.ringrift.operator.injection.io;
