package io.ringrift.operator.model;

/** Our images without a registry. A node would ask Docker Hub for them, where the project does not own the name. */
public final class UnpublishedImage {
    /** The way out if a node lacks such an agent image. */
    public static final String ADVICE = "it names no registry. Run make push and the commands that it prints, which set"
            + " the chart's agent.image.registry and spec.agent.image, or load the image into every node";

    private UnpublishedImage() {}

    public static boolean is(String image) {
        return image != null && image.startsWith("ringrift/");
    }
}
