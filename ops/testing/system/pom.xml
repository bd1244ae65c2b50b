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

  <artifactId>oncefs-system-tests</artifactId>
  <name>OnceFS system tests</name>
  <description>The tests that start clusters or use the release archive. No module depends on it.</description>

  <properties>
    <test.heap>2g</test.heap>
    <!-- Most of these tests wait for servers. -->
    <forkCount>3</forkCount>
    <test.processes>@${project.build.directory}/test-processes/arguments</test.processes>
    <test.processes.skip>${skipTests}</test.processes.skip>
    <!-- The version that S3Proxy was built with. -->
    <aws-transfer-manager.version>2.59.7</aws-transfer-manager.version>
    <!-- An application's own gRPC, built on Netty 4.1, that the shaded client must work beside. -->
    <older-grpc.version>1.60.1</older-grpc.version>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <!-- This scope is the class path of the processes that tests start. -->
      <groupId>io.oncefs</groupId>
      <artifactId>oncefs-bench</artifactId>
    </dependency>
    <dependency>
      <groupId>io.oncefs</groupId>
      <artifactId>oncefs-gateway</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Only orders the build. -->
      <groupId>io.oncefs</groupId>
      <artifactId>oncefs-distribution</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.oncefs</groupId>
      <artifactId>oncefs-ops</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.oncefs</groupId>
      <artifactId>oncefs-protocol</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- The driver of the store that the fixture of version 0.5.0 contains. -->
      <groupId>org.xerial</groupId>
      <artifactId>sqlite-jdbc</artifactId>
      <version>3.55.0.0</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>url-connection-client</artifactId>
      <version>${aws-sdk.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>netty-nio-client</artifactId>
      <version>${aws-sdk.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>s3-transfer-manager</artifactId>
      <version>${aws-transfer-manager.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Only a module with a jar can be installed. -->
          <skipIfEmpty>${maven.install.skip}</skipIfEmpty>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <environmentVariables>
            <!-- The processes that tests start are too short-lived to gain from the optimizing compiler. -->
            <ONCEFS_JAVA_OPTS>-XX:TieredStopAtLevel=1 ${test.processes}</ONCEFS_JAVA_OPTS>
            <!-- Commands and their servers read the variables. Other servers and clients in a test's JVM read the properties. -->
            <ONCEFS_VOTE_TIMEOUT>${test.vote-timeout}</ONCEFS_VOTE_TIMEOUT>
            <ONCEFS_MASTER_ELECTION_TIMEOUT_MIN>${test.election-timeout-min}</ONCEFS_MASTER_ELECTION_TIMEOUT_MIN>
            <ONCEFS_MASTER_ELECTION_TIMEOUT_MAX>${test.election-timeout-max}</ONCEFS_MASTER_ELECTION_TIMEOUT_MAX>
            <ONCEFS_CLIENT_APPEND_SILENCE>${test.client-timeout}</ONCEFS_CLIENT_APPEND_SILENCE>
            <ONCEFS_CLIENT_READ_TIMEOUT>${test.client-timeout}</ONCEFS_CLIENT_READ_TIMEOUT>
          </environmentVariables>
          <systemPropertyVariables>
            <oncefs.vote-timeout>${test.vote-timeout}</oncefs.vote-timeout>
            <oncefs.master.election-timeout-min>${test.election-timeout-min}</oncefs.master.election-timeout-min>
            <oncefs.master.election-timeout-max>${test.election-timeout-max}</oncefs.master.election-timeout-max>
            <oncefs.client.append.silence>${test.client-timeout}</oncefs.client.append.silence>
            <oncefs.client.read-timeout>${test.client-timeout}</oncefs.client.read-timeout>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>test-processes</id>
            <phase>process-test-classes</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${test.processes.skip}</skip>
              <target>
                <ant antfile="${project.basedir}/test-processes.xml" inheritRefs="true"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>older-grpc</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <skip>${release.skip}</skip>
              <outputDirectory>${project.build.directory}/older-grpc</outputDirectory>
              <artifactItems>
                <artifactItem>
                  <groupId>io.grpc</groupId>
                  <artifactId>grpc-api</artifactId>
                  <version>${older-grpc.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>io.grpc</groupId>
                  <artifactId>grpc-core</artifactId>
                  <version>${older-grpc.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>io.grpc</groupId>
                  <artifactId>grpc-util</artifactId>
                  <version>${older-grpc.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>io.grpc</groupId>
                  <artifactId>grpc-netty-shaded</artifactId>
                  <version>${older-grpc.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>io.perfmark</groupId>
                  <artifactId>perfmark-api</artifactId>
                  <version>0.26.0</version>
                </artifactItem>
                <artifactItem>
                  <groupId>com.google.guava</groupId>
                  <artifactId>guava</artifactId>
                  <version>32.0.1-android</version>
                </artifactItem>
                <artifactItem>
                  <groupId>com.google.guava</groupId>
                  <artifactId>failureaccess</artifactId>
                  <version>1.0.1</version>
                </artifactItem>
                <artifactItem>
                  <groupId>com.google.protobuf</groupId>
                  <artifactId>protobuf-java</artifactId>
                  <version>3.21.12</version>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <skipITs>${release.skip}</skipITs>
          <argLine>-Xmx512m ${test.vm} ${test.access} -Doncefs.test.process=${surefire.forkNumber}</argLine>
          <forkCount>2</forkCount>
          <classesDirectory>${project.build.outputDirectory}</classesDirectory>
          <trimStackTrace>false</trimStackTrace>
          <environmentVariables>
            <!-- Tells CpuReport which test process has started a server. -->
            <TEST_FORK>${project.basedir}:${surefire.forkNumber}</TEST_FORK>
            <ONCEFS_VOTE_TIMEOUT>${test.vote-timeout}</ONCEFS_VOTE_TIMEOUT>
            <ONCEFS_MASTER_ELECTION_TIMEOUT_MIN>${test.election-timeout-min}</ONCEFS_MASTER_ELECTION_TIMEOUT_MIN>
            <ONCEFS_MASTER_ELECTION_TIMEOUT_MAX>${test.election-timeout-max}</ONCEFS_MASTER_ELECTION_TIMEOUT_MAX>
            <ONCEFS_CLIENT_APPEND_SILENCE>${test.client-timeout}</ONCEFS_CLIENT_APPEND_SILENCE>
            <ONCEFS_CLIENT_READ_TIMEOUT>${test.client-timeout}</ONCEFS_CLIENT_READ_TIMEOUT>
          </environmentVariables>
          <systemPropertyVariables>
            <oncefs.test.version>${project.version}</oncefs.test.version>
            <oncefs.vote-timeout>${test.vote-timeout}</oncefs.vote-timeout>
            <oncefs.master.election-timeout-min>${test.election-timeout-min}</oncefs.master.election-timeout-min>
            <oncefs.master.election-timeout-max>${test.election-timeout-max}</oncefs.master.election-timeout-max>
            <oncefs.client.append.silence>${test.client-timeout}</oncefs.client.append.silence>
            <oncefs.client.read-timeout>${test.client-timeout}</oncefs.client.read-timeout>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Building a class archive does not pay off for a few tests. -->
      <id>quick</id>
      <properties>
        <test.processes/>
        <test.processes.skip>true</test.processes.skip>
      </properties>
    </profile>
  </profiles>
</project>
