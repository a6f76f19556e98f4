/** File operations that survive a power cut. */
package io.ringrift.agent.files;
