<!-- Commands log only problems. Daemons load logback-daemon.xml instead. -->
<configuration>
  <conversionRule conversionWord="printable" class="io.oncefs.ops.daemon.PrintableConverter"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%level %logger{0}: %printable(%msg){}%nopex</pattern>
    </encoder>
  </appender>
  <logger name="org.apache.ratis" level="ERROR"/>
  <logger name="io.grpc" level="ERROR"/>
  <root level="${oncefs.log.level:-ERROR}">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
