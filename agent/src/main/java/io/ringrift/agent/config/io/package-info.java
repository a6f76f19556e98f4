/** Reads and watches the configuration directory and the files that keys name. */
package io.ringrift.agent.config.io;
