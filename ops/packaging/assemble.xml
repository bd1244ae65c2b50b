<?xml version="1.0" encoding="UTF-8"?>
<!--
  Completes target/dist, the directory that bin/oncefs runs from and that can be copied to other hosts as it is:
    lib/     the jars, oncefs-ops.jar naming all others in its Class-Path, and what the compilers are told
    bin/     the launcher and the scripts
    native/  the native libraries of this platform, so that no process unpacks any at start
    built    when
  Files are deleted before they are written: a running server keeps the ones it has open.
-->
<project name="assemble" default="assemble">
  <property name="dist" location="${project.build.directory}/dist"/>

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
  <condition property="rocksdb.library" value="librocksdbjni.dylib" else="librocksdbjni.so">
    <os family="mac"/>
  </condition>
  <property name="rocksdb.jar" location="${dist}/lib/rocksdbjni-${rocksdb.version}.jar"/>

  <target name="assemble" depends="natives, whole-jar">
    <delete file="${dist}/lib/oncefs-ops.jar"/>
    <copy file="${project.build.directory}/oncefs-ops-${project.version}.jar" tofile="${dist}/lib/oncefs-ops.jar"/>
    <copy file="${basedir}/packaging/compiler-commands" todir="${dist}/lib"/>
    <copy todir="${dist}/bin">
      <fileset dir="${basedir}/bin"/>
    </copy>
    <chmod dir="${dist}/bin" perm="755" includes="*"/>
    <touch file="${dist}/built"/>
  </target>

  <!-- RocksDB brings 15 natives, 92 MB packed: only this platform's is kept, outside the jar. -->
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
    <zip destfile="${rocksdb.jar}">
      <zipfileset src="${org.rocksdb:rocksdbjni:jar}" excludes="librocksdbjni-*"/>
    </zip>
  </target>

  <!-- A platform we do not know: RocksDB looks for its native library itself. -->
  <target name="whole-jar" unless="rocksdb.native">
    <copy file="${org.rocksdb:rocksdbjni:jar}" tofile="${rocksdb.jar}"/>
  </target>
</project>
