<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level %-19thread %logger{0}: %replace(%msg){'[\p{Cc}&amp;&amp;[^\n\t]]', '?'}%n%ex{short}</pattern>
    </encoder>
  </appender>
  <logger name="io.raftkit" level="INFO"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
