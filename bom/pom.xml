<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.raftkit</groupId>
  <artifactId>raft-bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>RaftKit: raft-bom</name>
  <description>The versions of RaftKit's modules, and of nothing else. Applications import it.</description>
  <url>${raftkit.repository}</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The RaftKit maintainers</name>
      <url>${raftkit.repository}</url>
    </developer>
  </developers>
  <scm child.scm.connection.inherit.append.path="false"
       child.scm.developerConnection.inherit.append.path="false"
       child.scm.url.inherit.append.path="false">
    <connection>scm:git:${raftkit.repository}.git</connection>
    <developerConnection>scm:git:${raftkit.repository}.git</developerConnection>
    <url>${raftkit.repository}</url>
  </scm>

  <properties>
    <!-- The public address of the repository. Set it before a release: docs/RELEASING.md. -->
    <raftkit.repository>https://git.example/raftkit</raftkit.repository>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.raftkit</groupId>
        <artifactId>raft-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftkit</groupId>
        <artifactId>raft-transport-netty</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftkit</groupId>
        <artifactId>raft-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftkit</groupId>
        <artifactId>raft-storage-mapdb</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftkit</groupId>
        <artifactId>raft-snapshot</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftkit</groupId>
        <artifactId>raft-metrics</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftkit</groupId>
        <artifactId>raft-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftkit</groupId>
        <artifactId>raft-coordination</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftkit</groupId>
        <artifactId>raft-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <!-- Here, so that Maven finds the prefix of `mvn spotless:apply` when it builds this module first. -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <profile>
      <!-- For Maven Central: docs/RELEASING.md. -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.8</version>
            <executions>
              <execution>
                <id>sign</id>
                <phase>verify</phase>
                <goals>
                  <goal>sign</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.sonatype.central</groupId>
            <artifactId>central-publishing-maven-plugin</artifactId>
            <version>0.12.0</version>
            <extensions>true</extensions>
            <configuration>
              <!-- It writes a bundle, which a person uploads. -->
              <skipUpload>true</skipUpload>
              <excludeArtifacts>
                <excludeArtifact>raft-examples</excludeArtifact>
                <excludeArtifact>raft-bench</excludeArtifact>
                <excludeArtifact>raft-system-tests</excludeArtifact>
              </excludeArtifacts>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
