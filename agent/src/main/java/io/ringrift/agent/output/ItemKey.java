package io.ringrift.agent.output;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.model.WorkSummary;
import java.io.IOException;

/** Names a work item for good. Its id alone does not, because an id can be used again after its item is gone. */
public record ItemKey(String id, long createdMillis) {
    public static ItemKey of(WorkSummary item) {
        return new ItemKey(item.id(), item.createdMillis());
    }

    void write(Encoder out) throws IOException {
        out.text(id).number(createdMillis);
    }

    static ItemKey read(Decoder in) throws IOException {
        return new ItemKey(in.text(), in.number());
    }
}
