<?xml version="1.0" encoding="UTF-8"?>
<configuration>
  <property>
    <name>fs.AbstractFileSystem.oncefs.impl</name>
    <value>io.oncefs.hadoop.OnceFsAbstractFileSystem</value>
  </property>
</configuration>
