/** Keeps job output in files at the voters, and carries it to and from them. */
package io.ringrift.agent.output.io;
