/** Checks request bodies and query parameters. */
package io.ringrift.agent.http.validation;
