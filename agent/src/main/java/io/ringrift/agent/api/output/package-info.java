/** The routes by which workers send job output, and users read it. */
package io.ringrift.agent.api.output;
