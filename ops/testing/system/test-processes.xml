<?xml version="1.0" encoding="UTF-8"?>
<!-- Tests start hundreds of servers and commands, which spend most of their time loading classes. This builds a class
  data sharing archive for them, and a JVM argument file that names it. An archive requires jars, so processes start
  without one when the other modules are not packaged, as in `mvn test`. -->
<project name="test-processes" default="arguments">
  <property name="home" location="${project.build.directory}/test-processes"/>
  <property name="archive" location="${home}/classes.jsa"/>
  <!-- Without this directory, each process unpacks the native libraries from their jars. -->
  <property name="natives" location="${basedir}/../../target/dist/native"/>

  <target name="arguments" unless="maven.test.skip">
    <delete dir="${home}"/>
    <mkdir dir="${home}"/>
    <pathconvert property="jars">
      <restrict>
        <path refid="maven.runtime.classpath"/>
        <not>
          <name name="${project.build.outputDirectory}"/>
        </not>
      </restrict>
    </pathconvert>
    <java classname="io.oncefs.ops.cli.Main" classpath="${jars}" fork="true" timeout="300000" output="${home}/rehearsal.log"
          newenvironment="true">
      <env key="LC_ALL" value="C.UTF-8"/>
      <jvmarg line="-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1"/>
      <jvmarg line="-XX:+UseCompactObjectHeaders --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"/>
      <jvmarg value="-XX:ArchiveClassesAtExit=${archive}"/>
      <arg value="rehearse"/>
    </java>
    <echo file="${home}/arguments">-cp "${jars}" "-XX:SharedArchiveFile=${archive}" "-Djava.library.path=${natives}" -Xlog:cds=off -Xlog:cds+dynamic=off</echo>
  </target>
</project>
