/** Patches the labels and annotations of pods, and finds out if PodMonitors can be made. */
package io.ringrift.operator.workload.io;
