/** Checks a resource and its pod template before anything is built from them. Pure. */
package io.ringrift.operator.validation;
