<?xml version="1.0" encoding="UTF-8"?>
<!-- The class path of the Spring AMQP programs. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>mqlab</groupId>
  <artifactId>defaults-spring-amqp</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-amqp</artifactId>
      <version>4.1.2</version>
    </dependency>
  </dependencies>
</project>
