/** Asks the voters who held work. */
package io.ringrift.operator.suspension.io;
