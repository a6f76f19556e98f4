<?xml version="1.0" encoding="UTF-8"?>
<!-- The tools that hack/unit adds to a module's class path. It passes the versions of the root pom. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.ringrift</groupId>
  <artifactId>ringrift-unit-tools</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-console</artifactId>
      <version>${junit.version}</version>
    </dependency>
    <dependency>
      <groupId>io.soabase.record-builder</groupId>
      <artifactId>record-builder-processor</artifactId>
      <version>${record-builder.version}</version>
    </dependency>
  </dependencies>
</project>
