<!-- Daemons in the foreground log one line per event to standard output, for the supervisor to collect. -->
<configuration>
  <conversionRule conversionWord="printable" class="io.oncefs.ops.daemon.PrintableConverter"/>
  <!-- Limits repeated messages about a peer that is down. -->
  <turboFilter class="io.oncefs.ops.daemon.RepeatedWarnings"/>
  <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSX, UTC} %-5level [%thread] %logger{20} - %printable(%msg%n%ex){}%nopex</pattern>
    </encoder>
  </appender>
  <logger name="org.apache.ratis" level="WARN"/>
  <logger name="io.grpc" level="WARN"/>
  <!-- At lower levels, these log the signed requests to buckets. -->
  <logger name="org.apache.hc" level="WARN"/>
  <logger name="software.amazon.awssdk" level="WARN"/>
  <logger name="org.eclipse.jetty" level="WARN"/>
  <logger name="org.gaul.s3proxy" level="WARN"/>
  <root level="${oncefs.log.level:-INFO}">
    <appender-ref ref="stdout"/>
  </root>
</configuration>
