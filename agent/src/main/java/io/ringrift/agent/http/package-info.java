/** Dispatches HTTP requests to routes and writes their answers. It knows no particular route. */
package io.ringrift.agent.http;
