package io.ringrift.client;

import java.util.Optional;

/**
 * A key that was written or deleted.
 *
 * @param current its value and version; empty if it was deleted
 */
public record KeyChange(String key, Optional<KeyValue> current) {}
