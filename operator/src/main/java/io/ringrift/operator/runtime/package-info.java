/** The operator as a process: its configuration, beans, Lease and watched namespaces. */
package io.ringrift.operator.runtime;
