version: 2

updates:
  - package-ecosystem: maven
    directories: [/, /samples/spring-boot]
    schedule:
      interval: weekly
    groups:
      patches:
        update-types: [patch]
    ignore:
      - dependency-name: "io.raftkit:*"
      # The starter compiles against the lowest supported Spring Boot: docs/reference/COMPATIBILITY.md.
      - dependency-name: org.springframework.boot:spring-boot-actuator
      # MapDB needs these lines.
      - dependency-name: "org.eclipse.collections:*"
        update-types: ["version-update:semver-major"]
      - dependency-name: org.jetbrains.kotlin:kotlin-stdlib
        update-types: ["version-update:semver-major"]
      # Later versions need a newer JDK than 17, or a newer Maven than 3.8.7.
      - dependency-name: com.google.errorprone:error_prone_core
      - dependency-name: io.github.ascopes:protobuf-maven-plugin
        update-types: ["version-update:semver-major"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
