jdk:
  - openjdk25
