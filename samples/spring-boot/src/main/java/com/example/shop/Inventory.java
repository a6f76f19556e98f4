package com.example.shop;

import io.ringrift.client.KeyValue;
import io.ringrift.client.Keys;
import io.ringrift.client.RingRift;
import java.time.Instant;
import java.util.Optional;
import org.springframework.stereotype.Service;

/** Keeps the stock in a RingRift key, so that the sample needs no database. With one, {@code @Transactional} belongs here. */
@Service
class Inventory {
    record Stock(long count, Instant changedAt) {}

    private final Keys keys;

    Inventory(RingRift client) {
        keys = client.keys();
    }

    Stock addOne() {
        Optional<KeyValue> stored = keys.get("stock");
        long count = stored.map(value -> value.valueAs(Stock.class).count()).orElse(0L);
        Stock stock = new Stock(count + 1, Instant.now());
        // A lock can expire during a long pause. The version then keeps this write from undoing a later one.
        keys.put("stock", stock, stored.map(KeyValue::version).orElse(0L));
        return stock;
    }
}
