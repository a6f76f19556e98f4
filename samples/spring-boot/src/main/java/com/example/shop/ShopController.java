package com.example.shop;

import com.example.shop.Inventory.Stock;
import io.ringrift.client.Member;
import io.ringrift.client.RingRift;
import io.ringrift.client.RingRiftException;
import java.util.List;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** The routes that every pod serves, whether it leads or not. */
@RestController
class ShopController {
    private final RingRift client;
    private final Inventory inventory;

    ShopController(RingRift client, Inventory inventory) {
        this.client = client;
        this.inventory = inventory;
    }

    /** This does not call RingRift, because an election must not make every pod unready. */
    @GetMapping("/health")
    String health() {
        return "ok";
    }

    @GetMapping("/members")
    List<String> members() {
        return client.members().stream()
                .filter(member -> member.state().equals("ALIVE"))
                .map(Member::nodeId)
                .toList();
    }

    @PostMapping("/stock")
    Stock addOne() {
        return inventory.addOne();
    }

    @ExceptionHandler
    ProblemDetail unavailable(RingRiftException failure) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, failure.getMessage());
    }
}
