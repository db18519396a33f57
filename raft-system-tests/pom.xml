<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkit</groupId>
    <artifactId>raft-parent</artifactId>
    <version>0.5.0-SNAPSHOT</version>
  </parent>
  <artifactId>raft-system-tests</artifactId>
  <name>RaftKit: raft-system-tests</name>
  <description>Tests that span modules: architecture, manual, seeds, planted bugs, servers as processes. Not published.</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <raftkit.seeds>100</raftkit.seeds>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>io.raftkit</groupId>
      <artifactId>raft-examples</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftkit</groupId>
      <artifactId>raft-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftkit</groupId>
      <artifactId>raft-storage-rocksdb</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftkit</groupId>
      <artifactId>raft-bench</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftkit</groupId>
      <artifactId>raft-spring-boot-starter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftkit</groupId>
      <artifactId>raft-coordination</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency> <!-- the database of the example stores on JDBC -->
      <groupId>org.xerial</groupId>
      <artifactId>sqlite-jdbc</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion> <!-- only annotations -->
          <groupId>org.checkerframework</groupId>
          <artifactId>checker-qual</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency> <!-- the store of MvStoreScores, an example in the docs -->
      <groupId>com.h2database</groupId>
      <artifactId>h2-mvstore</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-pkitesting</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.github.siom79.japicmp</groupId>
      <artifactId>japicmp</artifactId>
      <version>${japicmp.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion> <!-- for reports in XML -->
          <groupId>org.glassfish.jaxb</groupId>
          <artifactId>jaxb-runtime</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency> <!-- runs the tests of a release -->
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-console</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftkit</groupId>
      <artifactId>raft-core</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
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
          <!-- Simulated nodes would log each of their faults. -->
          <classpathDependencyExcludes>ch.qos.logback:logback-classic</classpathDependencyExcludes>
          <systemPropertyVariables>
            <raftkit.seeds>${raftkit.seeds}</raftkit.seeds>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <excludedGroups>planted,${test.excluded}</excludedGroups>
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
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- Servers run with this class path, and need no benchmarks. -->
          <classpathDependencyExcludes>io.raftkit:raft-bench</classpathDependencyExcludes>
          <systemPropertyVariables>
            <maven.home>${maven.home}</maven.home>
            <raftkit.repository>${settings.localRepository}</raftkit.repository>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>soak</id>
      <properties>
        <raftkit.seeds>2000</raftkit.seeds>
      </properties>
    </profile>
  </profiles>
</project>
