package io.raftkit.coordination.spring;

import io.raftkit.model.Suffrage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The settings below {@code raftkit.coordination}.
 *
 * @param id Id of this instance. Setting it starts a node.
 * @param members First members of the cluster, each as id=host:port. The same list on each instance.
 * @param directory Directory for the log and the snapshots of this instance. It must persist across restarts. By
 *     default 'raftkit' in the working directory.
 * @param inMemory Whether to run a single node in memory, for development and tests. Addresses, files and TLS are then
 *     ignored.
 * @param statefulSet Derives the id and the members from the host name.
 * @param clusterFile JSON file with the first members and their addresses, instead of 'members'.
 * @param join Members of a running cluster, as id=host:port, through which this node joins it.
 * @param joinAs How this node joins. By default as a learner, which becomes a voter when it has caught up.
 * @param address Address, as host:port, at which the others reach a node that joins.
 * @param listen Where to listen for other nodes, such as 0.0.0.0:7000. By default the address of this member.
 * @param clients Where to listen for clients and the raftkit command, as host:port. Off by default.
 * @param advertise Address, as host:port, at which clients reach the client port.
 * @param http Where to serve the node's own status page and routes, as host:port. Off by default. An address
 *     other than loopback needs tokens and settings.https, or plain-text.
 * @param adminTokenFile File with the tokens that allow all requests at the client port and HTTP, and joining. With it,
 *     every caller needs a token.
 * @param clientTokenFile File with the tokens that allow all requests except administration.
 * @param joinTokenFile File with the tokens that allow joining.
 * @param readTokenFile File with the tokens that allow reading.
 * @param monitorTokenFile File with the tokens that allow only status and metrics.
 * @param servers Client ports of the cluster, each as id=host:port, for an application without a node.
 * @param client How an application without a node identifies itself.
 * @param tls Certificates. Without them, only loopback addresses are allowed.
 * @param plainText Whether the network is trusted, so that it needs no TLS.
 * @param sessionTimeout How long locks stay held after their process was killed or cut off. From 3 s to 1 hour.
 * @param electionTimeout How long a follower waits for its leader. By default 1 s.
 * @param requestTimeout How long a request waits for its answer. By default 10 s.
 * @param leadership Name of an application-level leader election in which this instance takes part while the
 *     application runs.
 * @param readiness Whether the application refuses traffic while its node takes no part in the cluster.
 * @param replicateBean Whether the node replicates a StateMachine bean. Set it to false if your own node uses the bean.
 *     False drops the state of a bean that was replicated before.
 * @param checkSpelling Whether an unknown property fails the start if it resembles a known one.
 * @param settings Any other setting of a RaftServer by its name, such as snapshot-entries.
 */
@ConfigurationProperties(prefix = CoordinationProperties.PREFIX)
record CoordinationProperties(
        @Nullable String id,
        @DefaultValue List<String> members,
        @Nullable String directory,
        boolean inMemory,
        @Nullable StatefulSet statefulSet,
        @Nullable String clusterFile,
        @DefaultValue List<String> join,
        @Nullable Suffrage joinAs,
        @Nullable String address,
        @Nullable String listen,
        @Nullable String clients,
        @Nullable String advertise,
        @Nullable String http,
        @Nullable String adminTokenFile,
        @Nullable String clientTokenFile,
        @Nullable String joinTokenFile,
        @Nullable String readTokenFile,
        @Nullable String monitorTokenFile,
        @DefaultValue List<String> servers,
        @DefaultValue Client client,
        @Nullable Tls tls,
        boolean plainText,
        @DefaultValue("10s") Duration sessionTimeout,
        @Nullable Duration electionTimeout,
        @Nullable Duration requestTimeout,
        @Nullable String leadership,
        @DefaultValue("true") boolean readiness,
        @DefaultValue("true") boolean replicateBean,
        @DefaultValue("true") boolean checkSpelling,
        @DefaultValue Map<String, String> settings) {
    static final String PREFIX = "raftkit.coordination";

    /**
     * An SSL bundle, or files in PEM format.
     *
     * @param bundle Name of an SSL bundle with a key store and a trust store, instead of the three files.
     * @param certificate File or resource with the certificate of this instance.
     * @param key File or resource with its private key. By default the certificate's file or resource.
     * @param trust File or resource with the certificates of the authorities that sign those of all instances.
     */
    record Tls(
            @Nullable String bundle,
            @Nullable String certificate,
            @Nullable String key,
            @Nullable String trust) {}

    /**
     * The pods of a StatefulSet of Kubernetes.
     *
     * @param service Name of the headless service.
     * @param voters Number of pods that form the initial cluster. Further pods join it without a vote. Do not change it
     *     later.
     * @param port Port on which the nodes talk to each other.
     * @param hostName Name of this pod. By default the environment variable HOSTNAME.
     */
    record StatefulSet(
            @Nullable String service,
            @Nullable Integer voters,
            @DefaultValue("7000") int port,
            @Nullable String hostName) {}

    /**
     * The identity of an application without a node.
     *
     * @param name DNS name in the certificate of this client. Required with TLS.
     * @param token Token to show to the servers.
     */
    record Client(@Nullable String name, @Nullable String token) {
        @Override
        public String toString() {
            return "Client[name=" + name + "]";
        }
    }
}
