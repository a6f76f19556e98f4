/** One cluster with all defaults resolved, and the values that every feature shares. Pure. */
package io.ringrift.operator.model;
