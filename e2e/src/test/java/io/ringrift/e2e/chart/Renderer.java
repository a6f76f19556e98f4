package io.ringrift.e2e.chart;

import com.marcnuri.helm.Helm;
import io.ringrift.e2e.Command;
import io.ringrift.e2e.Tools;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Renders and checks the chart: by both majors of Helm that are in use. */
enum Renderer {
    /** Embedded. */
    HELM_3 {
        @Override
        String render(String values, String kubernetes) {
            return withValues(values, file -> {
                try {
                    return new Helm(CHART)
                            .template()
                            .withName(RELEASE)
                            .withNamespace(NAMESPACE)
                            .withKubeVersion(kubernetes)
                            .withValuesFile(file)
                            .call();
                } catch (IllegalStateException e) {
                    throw new Refused(e.getMessage());
                }
            });
        }

        @Override
        String lint() {
            var result = new Helm(CHART).lint().strict().call();
            String said = String.join("\n", result.getMessages());
            if (result.isFailed()) {
                throw new Refused(said);
            }
            return said;
        }
    },

    /** A program. */
    HELM_4 {
        @Override
        String render(String values, String kubernetes) {
            return where(values, kubernetes, List.of());
        }

        @Override
        String lint() {
            return helm("lint", "--strict", CHART.toString());
        }
    };

    static final Path CHART = Tools.project("helm/ringrift");
    static final String RELEASE = "ringrift";
    static final String KUBERNETES = "1.38.0";
    static final String NAMESPACE = "ringrift-system";

    /** Helm would not do it. */
    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;

        Refused(String message) {
            super(message);
        }
    }

    /** The chart's objects for a version of Kubernetes, as one YAML text; throws {@link Refused} with Helm's words where the values are not allowed. */
    abstract String render(String values, String kubernetes);

    /** What a strict lint says; throws {@link Refused} where it is not content. */
    abstract String lint();

    /** The same by Helm 4 where the API server serves those groups as well, such as {@code security.openshift.io/v1}. */
    static String where(String values, String kubernetes, List<String> groups) {
        return withValues(values, file -> {
            var arguments = new ArrayList<>(List.of(
                    "template",
                    RELEASE,
                    CHART.toString(),
                    "-n",
                    NAMESPACE,
                    "-f",
                    file.toString(),
                    "--kube-version",
                    kubernetes));
            groups.forEach(group -> arguments.addAll(List.of("--api-versions", group)));
            return helm(arguments.toArray(String[]::new));
        });
    }

    /** Returns what Helm 4 prints after an installation. */
    static String notes(String values) {
        String output = withValues(
                values, file -> helm("install", RELEASE, CHART.toString(), "--dry-run=client", "-f", file.toString()));
        return output.substring(output.indexOf("\nNOTES:"));
    }

    private interface WithFile {
        String apply(Path file);
    }

    private static String withValues(String values, WithFile action) {
        try {
            Path file = Files.writeString(Files.createTempFile("values", ".yaml"), values);
            try {
                return action.apply(file);
            } finally {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String helm(String... arguments) {
        var command = new String[arguments.length + 1];
        command[0] = Tools.helm();
        System.arraycopy(arguments, 0, command, 1, arguments.length);
        var result = Command.run(command);
        if (result.exit() != 0) {
            throw new Refused(result.err() + result.out());
        }
        return result.out();
    }
}
