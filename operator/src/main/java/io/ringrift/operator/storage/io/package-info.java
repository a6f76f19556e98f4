/** Checks volume claims, and carries out changes of their templates. */
package io.ringrift.operator.storage.io;
