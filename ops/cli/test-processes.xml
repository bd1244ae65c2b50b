<?xml version="1.0" encoding="UTF-8"?>
<!--
  Tests start some hundred servers and commands, whose lives are mostly the loading of classes. This makes them an archive of
  classes as the launcher makes one for a distribution, and a file of arguments for the Java VM that names it.
  An archive is of jars only: where the other modules are not packed, as in `mvn test`, processes start without one.
-->
<project name="test-processes" default="arguments">
  <property name="home" location="${project.build.directory}/test-processes"/>
  <property name="archive" location="${home}/classes.jsa"/>

  <target name="arguments" unless="maven.test.skip">
    <delete dir="${home}"/>
    <jar destfile="${home}/oncefs-ops.jar" basedir="${project.build.outputDirectory}" compress="false"/>
    <pathconvert property="jars" refid="maven.runtime.classpath">
      <map from="${project.build.outputDirectory}" to="${home}/oncefs-ops.jar"/>
    </pathconvert>
    <java classname="io.oncefs.ops.cli.Main" classpath="${jars}" fork="true" timeout="300000" output="${home}/rehearsal.log">
      <jvmarg line="-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1"/>
      <jvmarg value="-XX:ArchiveClassesAtExit=${archive}"/>
      <arg value="rehearse"/>
    </java>
    <echo file="${home}/arguments">-cp "${jars}" "-XX:SharedArchiveFile=${archive}" -Xlog:cds=off -Xlog:cds+dynamic=off</echo>
  </target>
</project>
