package io.ringrift.operator.secrets;

import io.fabric8.kubernetes.api.model.Secret;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Transition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Warns of keys that were deleted under running agents. Deleting the credential is a documented way to rotate it. */
public final class LostSecrets {
    private LostSecrets() {}

    /** @param before the Secrets that {@code decided} replaces, by name */
    public static List<Transition> warnings(ClusterModel model, Map<String, Secret> before, ClusterSecrets decided) {
        var stored = new StoredSecrets(model, before);
        List<Transition> warnings = new ArrayList<>();
        if (stored.authority().isEmpty() && !decided.authority().isEmpty()) {
            warnings.add(warning(
                    model.authoritySecret(),
                    "certificate authority",
                    " Clients with a copy of ca.crt need the new one."));
        }
        if (decided.gossip().isPresent()
                && stored.text(model.gossipSecret())
                        .getOrDefault(ClusterSecrets.GOSSIP_KEYS, "")
                        .isBlank()) {
            warnings.add(warning(model.gossipSecret(), "gossip key", ""));
        }
        return warnings;
    }

    private static Transition warning(String secret, String content, String advice) {
        return new Transition(
                true,
                "SecretLost",
                "Secret " + secret + " was deleted or emptied, so the cluster has a new " + content
                        + ". Agents may not reach each other until their kubelets have delivered it." + advice);
    }
}
