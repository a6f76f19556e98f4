/** Holds the requests of lead tasks, and sends the handover notice to the next leader. */
package io.ringrift.agent.succession.io;
