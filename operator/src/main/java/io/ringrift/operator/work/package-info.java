/** The rules for busy pods that members and pools share. Pure. */
package io.ringrift.operator.work;
