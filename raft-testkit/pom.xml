<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkit</groupId>
    <artifactId>raft-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>raft-testkit</artifactId>
  <name>RaftKit: raft-testkit</name>
  <description>A cluster in virtual time, and conformance suites for adapters.</description>

  <properties>
    <raftkit.module>io.raftkit.testkit</raftkit.module>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftkit</groupId>
      <artifactId>raft-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Many small worlds, each on one thread: nothing for a collector to do beside them. -->
          <argLine>-XX:+UseSerialGC</argLine>
          <!-- Most are single-threaded, and none depends on real time. -->
          <properties>
            <configurationParameters>
              junit.jupiter.execution.parallel.enabled = true
              junit.jupiter.execution.parallel.mode.default = same_thread
              junit.jupiter.execution.parallel.mode.classes.default = concurrent
              junit.jupiter.execution.parallel.config.strategy = dynamic
            </configurationParameters>
          </properties>
        </configuration>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <excludedGroups>planted</excludedGroups>
            </configuration>
          </execution>
          <execution> <!-- each bug has its own copy of all classes, which would keep the optimizing compiler busy -->
            <id>planted</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <groups>planted</groups>
              <argLine>${test.brief.jvm}</argLine>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin> <!-- other modules plant bugs, too -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>planted</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <skip>false</skip> <!-- also with maven.test.skip, because another module names this jar -->
              <includes>
                <include>io/raftkit/testkit/planted/**</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- New seeds for a time, instead of the tests: mvn -Psoak -pl raft-testkit -am verify -Draftkit.soak=10m -->
      <id>soak</id>
      <properties>
        <skipITs>true</skipITs>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <includes>
                <include>**/Soak.java</include>
              </includes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
