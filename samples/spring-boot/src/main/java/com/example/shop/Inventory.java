package com.example.shop;

import io.ringrift.client.Keys;
import io.ringrift.client.RingRift;
import java.time.Instant;
import org.springframework.stereotype.Service;

/** Keeps the stock in a RingRift key, so that the sample needs no database. */
@Service
class Inventory {
    record Stock(long count, Instant changedAt) {}

    private final Keys keys;

    Inventory(RingRift client) {
        keys = client.keys();
    }

    Stock addOne() {
        return keys.update("stock", Stock.class, stored -> {
            long count = stored.map(Stock::count).orElse(0L);
            return new Stock(count + 1, Instant.now());
        });
    }
}
