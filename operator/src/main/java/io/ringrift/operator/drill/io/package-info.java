/** The requests that drills send to agents. */
package io.ringrift.operator.drill.io;
