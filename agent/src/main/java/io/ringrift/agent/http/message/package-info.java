/** Requests, replies and errors as route handlers see them. */
package io.ringrift.agent.http.message;
