package io.ringrift.agent.state.model;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.model.released.RowCodecs;
import java.io.IOException;
import java.util.List;

/**
 * What a node holds, and its cordons.
 *
 * @param held the number of work items that it has claimed or is running
 * @param oldest the first few of them, oldest first
 * @param nowMillis the state's time when this was read
 */
public record NodeWork(String node, List<Cordon> cordons, long held, List<Item> oldest, long nowMillis) {
    /** @param sinceMillis when it was claimed or, if it is running, started */
    public record Item(String id, String type, boolean running, long sinceMillis) {}

    public void write(Encoder out) throws IOException {
        out.text(node).many(cordons, RowCodecs.CORDON::write).number(held);
        out.many(
                oldest,
                (to, item) -> to.text(item.id())
                        .text(item.type())
                        .tag(item.running() ? 1 : 0)
                        .number(item.sinceMillis()));
        out.number(nowMillis);
    }

    public static NodeWork read(Decoder in) throws IOException {
        return new NodeWork(
                in.text(),
                in.many(RowCodecs.CORDON::read),
                in.number(),
                in.many(each -> new Item(each.text(), each.text(), each.flag(), each.number())),
                in.number());
    }
}
