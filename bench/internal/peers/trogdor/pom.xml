<?xml version="1.0" encoding="UTF-8"?>
<!-- Resolves Apache Kafka's Trogdor for `mqlab capacity`. Nothing is built from it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>mqlab</groupId>
  <artifactId>bench-trogdor</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <properties>
    <trogdor.version>4.3.1</trogdor.version>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>trogdor</artifactId>
      <version>${trogdor.version}</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>1.7.36</version>
    </dependency>
  </dependencies>
</project>
