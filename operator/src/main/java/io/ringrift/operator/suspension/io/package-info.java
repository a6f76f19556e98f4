/** Asks the voters who held work, and replaces the agent in pods that must stay. */
package io.ringrift.operator.suspension.io;
