<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.oncefs</groupId>
    <artifactId>oncefs-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>oncefs-cluster</artifactId>
  <name>OnceFS cluster</name>
  <description>Formats, starts and inspects clusters: their directories, processes, certificates and access keys.</description>

  <dependencies>
    <dependency>
      <groupId>io.oncefs</groupId>
      <artifactId>oncefs-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.oncefs</groupId>
      <artifactId>oncefs-client</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcprov-jdk18on</artifactId>
    </dependency>
    <dependency>
      <groupId>io.oncefs</groupId>
      <artifactId>oncefs-protocol</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.oncefs</groupId>
      <artifactId>oncefs-server</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
