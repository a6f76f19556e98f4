# Run `mvn package` first. The jar is built outside, because RingRift's client is in your local Maven repository.
ARG BASE_IMAGE=docker.io/library/eclipse-temurin:25-jre
FROM ${BASE_IMAGE}
COPY --chown=10001:0 target/shop.jar /app/shop.jar
USER 10001
EXPOSE 8080
# Without a shell in between, Java gets SIGTERM and can stop the leader's task.
ENTRYPOINT ["java", "-jar", "/app/shop.jar"]
