# The example server and the command line. Build the jar first, in the root of the repository:
#   mvn -q package -DskipTests && docker build -t raft-examples:1 raft-examples
FROM eclipse-temurin:25-jre

COPY raftkit raftkit-train target/raft-examples.jar /opt/raftkit/
RUN chmod 755 /opt/raftkit/raftkit /opt/raftkit/raftkit-train && chmod 644 /opt/raftkit/raft-examples.jar \
    && /opt/raftkit/raftkit-train \
    && ln -s /opt/raftkit/raftkit /usr/local/bin/raftkit \
    && install -d -o 10001 -g 10001 -m 700 /data

# A number, because Kubernetes cannot check runAsNonRoot for a name.
USER 10001:10001
VOLUME /data
EXPOSE 6000 8000
ENTRYPOINT ["raftkit"]
CMD ["--help"]
