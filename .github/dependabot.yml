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

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
