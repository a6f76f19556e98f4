package io.ringrift.operator.local;

/** Something that the user can correct. The message is printed without a stack trace. */
final class LocalException extends RuntimeException {
    LocalException(String message) {
        super(message);
    }
}
