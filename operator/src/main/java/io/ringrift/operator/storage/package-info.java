/** Volume claim templates, and what a change of them means for the StatefulSet, its claims and its pods. Pure. */
package io.ringrift.operator.storage;
