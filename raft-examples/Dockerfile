# The example server and the command line. Build the jar first, in the root of the repository:
#   mvn -q package -DskipTests && docker build -t raft-examples:1 raft-examples
FROM eclipse-temurin:25-jre

COPY raftkit target/raft-examples.jar /opt/raftkit/
RUN chmod 755 /opt/raftkit/raftkit && chmod 644 /opt/raftkit/raft-examples.jar \
    && java --enable-native-access=ALL-UNNAMED -Xlog:aot=error -XX:AOTCacheOutput=/opt/raftkit/raft-examples.aot \
        -cp /opt/raftkit/raft-examples.jar io.raftkit.server.Training \
    && chmod 644 /opt/raftkit/raft-examples.aot \
    && ln -s /opt/raftkit/raftkit /usr/local/bin/raftkit \
    && install -d -o 10001 -g 10001 -m 700 /data

# A number, because Kubernetes cannot check runAsNonRoot for a name.
USER 10001:10001
VOLUME /data
EXPOSE 6000 8000
ENTRYPOINT ["raftkit"]
CMD ["--help"]
