package io.ringrift.agent.state.tables;

import io.ringrift.agent.state.codec.RowCodec;
import io.ringrift.agent.state.model.Cordon;
import io.ringrift.agent.state.model.Formats;
import io.ringrift.agent.state.model.Job;
import io.ringrift.agent.state.model.KeyValue;
import io.ringrift.agent.state.model.Lock;
import io.ringrift.agent.state.model.TypeRule;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.released.ItemCodec;
import io.ringrift.agent.state.model.released.RowCodecs;
import io.ringrift.agent.state.model.tagged.RowSchemas;

/** How one version of the snapshot stores the rows of each table. */
record RowFormat(
        RowCodec<KeyValue> keys,
        RowCodec<WorkItem> items,
        RowCodec<Job> jobs,
        RowCodec<Lock> locks,
        RowCodec<TypeRule> types,
        RowCodec<Cordon> cordons) {
    static RowFormat of(int version) {
        return version >= Formats.TAGGED
                ? new RowFormat(
                        RowSchemas.KEY.codec(),
                        RowSchemas.ITEM.codec(),
                        RowSchemas.JOB.codec(),
                        RowSchemas.LOCK.codec(),
                        RowSchemas.TYPE_RULE.codec(),
                        RowSchemas.CORDON.codec())
                : new RowFormat(
                        RowCodecs.KEY,
                        ItemCodec.of(version),
                        RowCodecs.JOB,
                        version == Formats.PLAIN ? RowCodecs.PLAIN_LOCK : RowCodecs.LOCK,
                        RowCodecs.TYPE_RULE,
                        RowCodecs.CORDON);
    }
}
