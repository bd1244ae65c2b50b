<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.oncefs</groupId>
    <artifactId>oncefs-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <artifactId>oncefs-interop</artifactId>
  <packaging>pom</packaging>
  <name>OnceFS interoperability tests</name>
  <description>Tests the packaged connectors and the gateway with outside systems, on a live cluster.</description>

  <!-- The slowest come first, so that a parallel build ends evenly. -->
  <modules>
    <module>cluster</module>
    <module>hadoop</module>
    <module>kafka</module>
    <module>streams</module>
    <module>s3</module>
    <module>spark</module>
    <module>flink</module>
    <module>spark3</module>
    <module>readers</module>
  </modules>

  <properties>
    <test.variables>${test.timeout-variables}</test.variables>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- These modules hold only test code, which may use clocks and threads. -->
    <forbiddenapis.skip>true</forbiddenapis.skip>
  </properties>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <oncefs.test.root>${maven.multiModuleProjectDirectory}</oncefs.test.root>
            <!-- Maven's JVM runs the cluster, because that of the tests may be too old. -->
            <oncefs.test.java>${java.home}</oncefs.test.java>
            <oncefs.test.version>${project.version}</oncefs.test.version>
            <oncefs.vote-timeout>${test.vote-timeout}</oncefs.vote-timeout>
            <oncefs.master.election-timeout-min>${test.election-timeout-min}</oncefs.master.election-timeout-min>
            <oncefs.master.election-timeout-max>${test.election-timeout-max}</oncefs.master.election-timeout-max>
            <oncefs.client.append.silence>${test.client-timeout}</oncefs.client.append.silence>
            <oncefs.client.read-timeout>${test.client-timeout}</oncefs.client.read-timeout>
          </systemPropertyVariables>
          <environmentVariables>
            <ONCEFS_VOTE_TIMEOUT>${test.vote-timeout}</ONCEFS_VOTE_TIMEOUT>
            <ONCEFS_MASTER_ELECTION_TIMEOUT_MIN>${test.election-timeout-min}</ONCEFS_MASTER_ELECTION_TIMEOUT_MIN>
            <ONCEFS_MASTER_ELECTION_TIMEOUT_MAX>${test.election-timeout-max}</ONCEFS_MASTER_ELECTION_TIMEOUT_MAX>
            <ONCEFS_CLIENT_APPEND_SILENCE>${test.client-timeout}</ONCEFS_CLIENT_APPEND_SILENCE>
            <ONCEFS_CLIENT_READ_TIMEOUT>${test.client-timeout}</ONCEFS_CLIENT_READ_TIMEOUT>
          </environmentVariables>
          <properties>
            <configurationParameters>
              junit.jupiter.execution.timeout.default = 30 m
              junit.jupiter.execution.timeout.threaddump.enabled = true
            </configurationParameters>
          </properties>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- .ci/full runs the other tests of these modules. -->
      <id>fixed</id>
      <properties>
        <groups>fixed</groups>
      </properties>
    </profile>
  </profiles>
</project>
