/** Evicts pods for an update, has leaders hand over first, and finds voters that should move. */
package io.ringrift.operator.podupdate.io;
