/** Asks the API server whether it would admit the pods of a changed StatefulSet. */
package io.ringrift.operator.admission.io;
