package io.ringrift.agent.output.io;

import io.ringrift.agent.state.model.WorkItem;
import java.util.Optional;

/** Who wants to write output, as the request says it. @param submission the item's time of creation, if it is given */
public record OutputWriter(String id, Optional<Long> submission, int attempt, String node) {
    boolean isOfEarlierItem(WorkItem item) {
        return submission.filter(created -> created != item.createdMillis()).isPresent();
    }
}
