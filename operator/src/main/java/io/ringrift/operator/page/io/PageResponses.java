package io.ringrift.operator.page.io;

import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** Sends the live page and the JSON that it reads. */
public final class PageResponses {
    /** Agents serve the same file (page/README.md). */
    private static final String PAGE = "/io/ringrift/page/ui.html";

    private PageResponses() {}

    public static void page(RoutingContext context) {
        try (InputStream in = PageResponses.class.getResourceAsStream(PAGE)) {
            answer(context, 200, "text/html; charset=utf-8", new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            context.fail(e);
        }
    }

    public static void json(RoutingContext context, int status, String body) {
        answer(context, status, "application/json", body);
    }

    private static void answer(RoutingContext context, int status, String type, String body) {
        context.response()
                .setStatusCode(status)
                .putHeader("Content-Type", type)
                .putHeader("Cache-Control", "no-store")
                .putHeader("X-Content-Type-Options", "nosniff")
                .end(body);
    }
}
