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

  <artifactId>oncefs-ops</artifactId>
  <name>OnceFS command line</name>
  <description>The oncefs command: file and admin commands, bootstrap and quickstart.</description>

  <properties>
    <test.heap>2g</test.heap>
    <test.processes>@${project.build.directory}/test-processes/arguments</test.processes>
    <test.processes.skip>${skipTests}</test.processes.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.oncefs</groupId>
      <artifactId>oncefs-cluster</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>me.tongfei</groupId>
      <artifactId>progressbar</artifactId>
    </dependency>
    <dependency>
      <groupId>io.oncefs</groupId>
      <artifactId>oncefs-protocol</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>../..</directory>
        <includes>
          <include>LICENSE</include>
        </includes>
        <targetPath>META-INF</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Most of these tests wait for servers, and every later module waits for this one. -->
          <forkCount>3</forkCount>
          <environmentVariables>
            <!-- The processes that tests start are too short-lived to gain from the optimizing compiler. -->
            <ONCEFS_JAVA_OPTS>-XX:TieredStopAtLevel=1 ${test.processes}</ONCEFS_JAVA_OPTS>
          </environmentVariables>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths combine.children="append">
            <path>
              <groupId>info.picocli</groupId>
              <artifactId>picocli-codegen</artifactId>
              <version>${picocli.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <!-- The processor only validates the annotations. Its output for native images is not used. -->
              <compilerArgs combine.children="append">
                <arg>-Adisable.proxy.config</arg>
                <arg>-Adisable.reflect.config</arg>
                <arg>-Adisable.resource.config</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>default-jar</id>
            <configuration>
              <archive>
                <manifest>
                  <mainClass>io.oncefs.ops.cli.Main</mainClass>
                  <addClasspath>true</addClasspath>
                </manifest>
              </archive>
            </configuration>
          </execution>
          <execution>
            <!-- Fixtures that tests of other modules share. -->
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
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
