<?xml version="1.0" encoding="UTF-8"?>
<!--
  Builds the directory that bin/oncefs runs from, and the release archive of it:
    lib/     the jars; oncefs-ops.jar names what it needs in its Class-Path, and oncefs-bench.jar the rest
    lib/classlist  the classes from which the launcher makes a class data sharing archive
    lib/gateway/  the jars that only the S3 gateway needs
    bin/     the launcher and the scripts
    native/  the native libraries of this platform, so that no process has to unpack them
    built    marks the time of the build
  The archive also has the connectors, the manual, the deployment files and the licences.
  Jars are deleted before they are written, so a running server keeps the ones it has open.
-->
<project name="assemble" default="assemble">
  <property name="dist" location="${dist.directory}"/>
  <property name="root" location="${basedir}/../.."/>
  <property name="generated" location="${project.build.directory}/archive"/>

  <condition property="musl">
    <resourcecount when="greater" count="0">
      <fileset dir="/lib" includes="ld-musl-*" erroronmissingdir="false"/>
    </resourcecount>
  </condition>
  <condition property="libc" value="-musl" else="">
    <isset property="musl"/>
  </condition>

  <!-- How the RocksDB jar and the Netty jars name the native libraries of this platform. -->
  <condition property="rocksdb.native" value="librocksdbjni-linux64${libc}.so">
    <os name="Linux" arch="amd64"/>
  </condition>
  <condition property="netty.natives" value="META-INF/native/*_x86_64.so">
    <os name="Linux" arch="amd64"/>
  </condition>
  <condition property="rocksdb.native" value="librocksdbjni-linux-aarch64${libc}.so">
    <os name="Linux" arch="aarch64"/>
  </condition>
  <condition property="netty.natives" value="META-INF/native/*_aarch_64.so">
    <os name="Linux" arch="aarch64"/>
  </condition>
  <condition property="rocksdb.native" value="librocksdbjni-osx-x86_64.jnilib">
    <os name="Mac OS X" arch="x86_64"/>
  </condition>
  <condition property="netty.natives" value="META-INF/native/*_x86_64.jnilib">
    <os name="Mac OS X" arch="x86_64"/>
  </condition>
  <condition property="rocksdb.native" value="librocksdbjni-osx-arm64.jnilib">
    <os name="Mac OS X" arch="aarch64"/>
  </condition>
  <condition property="netty.natives" value="META-INF/native/*_aarch_64.jnilib">
    <os name="Mac OS X" arch="aarch64"/>
  </condition>
  <condition property="zstd.native" value="darwin/${os.arch}/*" else="linux/${os.arch}/*">
    <os family="mac"/>
  </condition>
  <condition property="rocksdb.library" value="librocksdbjni.dylib" else="librocksdbjni.so">
    <os family="mac"/>
  </condition>
  <property name="rocksdb.jar" location="${dist}/lib/rocksdbjni-${rocksdb.version}.jar"/>

  <!-- The platform in the name of the archive, with the architecture as `uname -m` prints it on Linux. -->
  <condition property="platform.arch" value="aarch64" else="x86_64">
    <os arch="aarch64"/>
  </condition>
  <condition property="platform.os" value="macos" else="linux${libc}">
    <os family="mac"/>
  </condition>
  <condition property="platform" value="${platform.os}-${platform.arch}" else="generic">
    <isset property="rocksdb.native"/>
  </condition>

  <target name="assemble" depends="libraries, natives, whole-jar, class-list, scripts, archive"/>

  <target name="libraries">
    <delete>
      <fileset dir="${dist}/lib" includes="**/*.jar" erroronmissingdir="false"/>
    </delete>
    <copy todir="${dist}/lib" flatten="true">
      <restrict>
        <path refid="maven.runtime.classpath"/>
        <name regex="\.jar$"/>
        <not>
          <name regex="rocksdbjni-[0-9.]+\.jar$"/>
        </not>
      </restrict>
    </copy>
    <copy todir="${dist}/lib/gateway" flatten="true">
      <restrict>
        <difference>
          <union>
            <path refid="maven.compile.classpath"/>
            <path refid="maven.runtime.classpath"/>
          </union>
          <path refid="maven.runtime.classpath"/>
        </difference>
        <name regex="\.jar$"/>
      </restrict>
    </copy>
    <move file="${dist}/lib/oncefs-ops-${project.version}.jar" tofile="${dist}/lib/oncefs-ops.jar"/>
    <copy file="${basedir}/compiler-commands" todir="${dist}/lib"/>
    <move file="${dist}/lib/oncefs-bench-${project.version}.jar" tofile="${dist}/lib/oncefs-bench.jar"/>
  </target>

  <!-- Runs a small cluster and the common commands in one JVM. If that fails, commands only start more slowly. -->
  <target name="class-list">
    <java classname="io.oncefs.ops.cli.Main" classpath="${dist}/lib/oncefs-ops.jar" fork="true" timeout="120000"
          output="${project.build.directory}/class-list.log" newenvironment="true">
      <env key="LC_ALL" value="C.UTF-8"/>
      <jvmarg line="-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1"/>
      <jvmarg line="--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"/>
      <jvmarg value="-Djava.library.path=${dist}/native"/>
      <jvmarg value="-XX:DumpLoadedClassList=${dist}/lib/classlist"/>
      <arg value="rehearse"/>
    </java>
  </target>

  <target name="scripts">
    <copy todir="${dist}/bin">
      <fileset dir="${root}/ops/bin"/>
    </copy>
    <chmod dir="${dist}/bin" perm="755" includes="*"/>
    <touch file="${dist}/built"/>
  </target>

  <!-- The archive has no sources. So its README does not begin with the build, and links to sources become plain text. -->
  <target name="manual" unless="${release.skip}">
    <delete dir="${generated}"/>
    <copy todir="${generated}">
      <fileset dir="${root}" includes="README.md ops/docs/**/*.*"/>
    </copy>
    <loadfile property="readme.start" srcFile="${basedir}/readme-archive.md" encoding="UTF-8"/>
    <replaceregexp file="${generated}/README.md" match="(?s)## Run and test\n.*?(?=## Bootstrap)" replace="@START@" encoding="UTF-8"/>
    <replace file="${generated}/README.md" token="@START@" value="${readme.start}" encoding="UTF-8" failOnNoReplacements="true"/>
    <replaceregexp match="\[([^\[\]]+)\]\((?!https?:)[^)]+(?:\.java|\.proto|/model/README\.md)\)" replace="\1" flags="g" encoding="UTF-8">
      <fileset dir="${generated}" includes="**/*.md"/>
    </replaceregexp>
  </target>

  <target name="archive" depends="manual" unless="${release.skip}">
    <property name="top" value="oncefs-${project.version}"/>
    <delete>
      <fileset dir="${dist}/.." includes="oncefs-*.tar.gz"/>
    </delete>
    <pathconvert property="bundled">
      <fileset dir="${dist}/lib" includes="**/*.jar"/>
    </pathconvert>
    <java sourcefile="${license.report}" fork="true" failonerror="true">
      <jvmarg value="-XX:TieredStopAtLevel=1"/>
      <arg value="${root}"/>
      <arg value="${bundled}"/>
      <arg value="${generated}/THIRD-PARTY-LICENSES"/>
    </java>
    <tar destfile="${dist}/../${top}-${platform}.tar.gz" compression="gzip" longfile="posix">
      <tarfileset dir="${dist}" includes="bin/*" prefix="${top}" filemode="755"/>
      <tarfileset dir="${dist}" includes="built lib/** native/*" excludes="lib/*.jsa*" prefix="${top}"/>
      <tarfileset dir="${basedir}" includes="conf/*" prefix="${top}"/>
      <tarfileset dir="${root}" includes="LICENSE NOTICE" prefix="${top}"/>
      <tarfileset dir="${generated}" prefix="${top}"/>
      <tarfileset file="${root}/client/hadoop/target/oncefs-hadoop-${project.version}.jar" prefix="${top}/connectors"/>
      <tarfileset file="${root}/client/flink/target/oncefs-flink-${project.version}.jar" prefix="${top}/connectors"/>
      <tarfileset file="${root}/ops/junit/target/oncefs-junit-${project.version}.jar" prefix="${top}/connectors"/>
      <tarfileset file="${root}/client/kafka/target/oncefs-kafka-${project.version}.zip" prefix="${top}/connectors"/>
      <tarfileset dir="${root}" includes="ops/deploy/*/*/**" excludes="**/entrypoint **/ask-kubernetes **/restart* **/helm/check* **/helm/*.sh" prefix="${top}"/>
      <tarfileset dir="${root}" includes="ops/deploy/container/entrypoint ops/deploy/container/ask-kubernetes ops/deploy/helm/restart" prefix="${top}" filemode="755"/>
    </tar>
  </target>

  <!-- RocksDB ships 15 native libraries, 92 MB in all. Only this platform's is kept, outside the jar. -->
  <target name="natives" if="rocksdb.native">
    <mkdir dir="${dist}/native"/>
    <unzip src="${org.rocksdb:rocksdbjni:jar}" dest="${dist}/native" overwrite="false">
      <patternset includes="${rocksdb.native}"/>
      <globmapper from="${rocksdb.native}" to="${rocksdb.library}"/>
    </unzip>
    <unzip src="${io.grpc:grpc-netty-shaded:jar}" dest="${dist}/native" overwrite="false">
      <patternset includes="${netty.natives}"/>
      <flattenmapper/>
    </unzip>
    <unzip src="${org.apache.ratis:ratis-thirdparty-misc:jar}" dest="${dist}/native" overwrite="false">
      <patternset includes="${netty.natives}"/>
      <flattenmapper/>
    </unzip>
    <unzip src="${com.github.luben:zstd-jni:jar}" dest="${dist}/native" overwrite="false">
      <patternset includes="${zstd.native}"/>
      <flattenmapper/>
    </unzip>
    <zip destfile="${rocksdb.jar}">
      <zipfileset src="${org.rocksdb:rocksdbjni:jar}" excludes="librocksdbjni-*"/>
    </zip>
  </target>

  <!-- On an unknown platform, RocksDB finds its native library itself. -->
  <target name="whole-jar" unless="rocksdb.native">
    <copy file="${org.rocksdb:rocksdbjni:jar}" tofile="${rocksdb.jar}"/>
  </target>
</project>
