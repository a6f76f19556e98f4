package io.ringrift.operator.api;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Categories;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Kind;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.ShortNames;
import io.fabric8.kubernetes.model.annotation.Version;
import java.util.Optional;

/** Worker pods that join a cluster without voting, in a fixed number or as many as the work queue needs. */
@Group(RingRiftCluster.GROUP)
@Version("v1alpha1")
@Kind(RingRiftPool.KIND)
@Plural("ringriftpools")
@ShortNames("rrp")
@Categories("all")
@ValidationRule(value = Rules.NAME, message = Rules.NAME_MESSAGE)
public class RingRiftPool extends CustomResource<RingRiftPoolSpec, RingRiftPoolStatus> implements Namespaced {
    public static final String KIND = "RingRiftPool";

    /** The most pods that one pool may have. */
    public static final int MOST_PODS = 1_000;

    @Required
    @Override
    public RingRiftPoolSpec getSpec() {
        return super.getSpec();
    }

    @JsonDeserialize(using = Lenient.PoolSpec.class)
    @Override
    public void setSpec(RingRiftPoolSpec spec) {
        super.setSpec(spec);
    }

    @JsonDeserialize(using = Lenient.PoolStatus.class)
    @Override
    public void setStatus(RingRiftPoolStatus status) {
        super.setStatus(status);
    }

    /** The status, or an empty one if there is none. */
    public RingRiftPoolStatus knownStatus() {
        return getStatus() == null ? RingRiftPoolStatusBuilder.builder().build() : getStatus();
    }

    /** The name of the pool's cluster; empty if the spec cannot be read. */
    public Optional<String> clusterName() {
        return Optional.ofNullable(getSpec()).map(RingRiftPoolSpec::cluster);
    }

    @Override
    protected RingRiftPoolSpec initSpec() {
        return null;
    }

    @Override
    protected RingRiftPoolStatus initStatus() {
        return null;
    }
}
