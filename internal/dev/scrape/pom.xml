<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>windtunnel</groupId>
  <artifactId>exporters</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>io.prometheus.jmx</groupId>
      <artifactId>jmx_prometheus_javaagent</artifactId>
      <version>1.0.1</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- This release writes _ for the dots in a topic's name. -->
    <dependency>
      <groupId>io.strimzi</groupId>
      <artifactId>metrics-reporter</artifactId>
      <version>0.2.0</version>
    </dependency>
  </dependencies>
</project>
