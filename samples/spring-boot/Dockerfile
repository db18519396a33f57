# Build the jar first, in this directory:
#   mvn package && docker build -t report:1 .
FROM eclipse-temurin:25-jre

COPY target/report-1.jar /opt/report.jar
RUN chmod 644 /opt/report.jar && install -d -o 10001 -g 10001 -m 700 /data

# A number, because Kubernetes cannot check runAsNonRoot for a name.
USER 10001:10001
VOLUME /data
EXPOSE 7000 8080
ENTRYPOINT ["java", "-jar", "/opt/report.jar"]
