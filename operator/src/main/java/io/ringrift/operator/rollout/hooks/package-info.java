/** Calls the URLs that users name as gates and as receivers of events. */
package io.ringrift.operator.rollout.hooks;
