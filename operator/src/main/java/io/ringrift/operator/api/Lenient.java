package io.ringrift.operator.api;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Optional;

/**
 * Reads a spec or status that does not fit its type as null. One such object, stored under another CRD, must not keep
 * the operator from reading the list that it is in. A status is found out anew; a spec is reported to its owner.
 */
abstract class Lenient<T> extends JsonDeserializer<T> {
    private static final System.Logger LOG = System.getLogger("io.ringrift.operator.api.LenientSpec");

    private final Class<T> type;
    private final Optional<String> kindToWarnOf;

    private Lenient(Class<T> type, Optional<String> kindToWarnOf) {
        this.type = type;
        this.kindToWarnOf = kindToWarnOf;
    }

    @Override
    public T deserialize(JsonParser parser, DeserializationContext context) throws IOException {
        JsonNode tree = context.readTree(parser);
        try {
            return context.readTreeAsValue(tree, type);
        } catch (JsonMappingException e) {
            kindToWarnOf.ifPresent(kind -> LOG.log(
                    System.Logger.Level.WARNING,
                    "A {0} has a spec that cannot be read: {1} at {2}",
                    kind,
                    e.getOriginalMessage(),
                    e.getPathReference()));
            return null;
        }
    }

    static final class ClusterSpec extends Lenient<RingRiftClusterSpec> {
        ClusterSpec() {
            super(RingRiftClusterSpec.class, Optional.of(RingRiftCluster.KIND));
        }
    }

    static final class ClusterStatus extends Lenient<RingRiftClusterStatus> {
        ClusterStatus() {
            super(RingRiftClusterStatus.class, Optional.empty());
        }
    }

    static final class PoolSpec extends Lenient<RingRiftPoolSpec> {
        PoolSpec() {
            super(RingRiftPoolSpec.class, Optional.of(RingRiftPool.KIND));
        }
    }

    static final class PoolStatus extends Lenient<RingRiftPoolStatus> {
        PoolStatus() {
            super(RingRiftPoolStatus.class, Optional.empty());
        }
    }
}
