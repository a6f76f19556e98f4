/** The local mode: agents as processes on loopback, driven by the operator's own decisions. Start at {@code LocalMain}. */
package io.ringrift.operator.local;
