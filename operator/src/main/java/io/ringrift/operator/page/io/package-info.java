/** The routes of the live page. */
package io.ringrift.operator.page.io;
