/** Every configuration key, with the type of its value. Pure. */
package io.ringrift.agent.config.keys;
