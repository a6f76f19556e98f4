/** Checks volume claims, patches their metadata, and carries out changes of their templates. */
package io.ringrift.operator.storage.io;
