/** Which {@code spec.storage} a StatefulSet or a volume claim was made from. Pure. */
package io.ringrift.operator.storage;
