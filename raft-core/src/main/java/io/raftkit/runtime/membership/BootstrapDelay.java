package io.raftkit.runtime.membership;

import io.raftkit.consensus.BootstrapPolicy;
import io.raftkit.runtime.node.HostServices;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.startup.NodePorts;
import io.raftkit.spi.Transport;
import java.time.Duration;
import java.util.Optional;

/**
 * How long a node that lists only itself as a member waits for a former cluster to connect, before it bootstraps a new
 * cluster.
 */
public final class BootstrapDelay {
    /** The most time that is added to the redial interval, for the handshake and the first message. */
    private static final Duration MAX_MARGIN = Duration.ofMillis(500);

    private static final Duration MAX_REDIAL = Duration.ofSeconds(10);

    private BootstrapDelay() {}

    /** The node's bootstrap policy. There is no delay if no former cluster could dial its address, as with port 0. */
    public static BootstrapPolicy founding(NodeSettings settings, Transport transport) {
        boolean listens = settings.others().isEmpty()
                && settings.joinAs() == null
                && !settings.neverBootstraps()
                && transport.isReachable(settings.endpoint().address());
        Duration margin = min(MAX_MARGIN, settings.config().electionTimeout());
        Optional<Duration> redial = listens ? transport.redialTime() : Optional.empty();
        return new BootstrapPolicy(
                !settings.neverBootstraps(),
                redial.map(time -> min(time, MAX_REDIAL).plus(margin)).orElse(Duration.ZERO));
    }

    /**
     * Blocks the start of a standalone node during the delay, so that the delay does not time out the first request.
     */
    public static void await(NodeSettings settings, NodePorts ports, Peers peers) {
        Duration time = founding(settings, ports.transport()).listening();
        if (!time.isZero() && ports.hosting().equals(HostServices.STANDALONE)) {
            ports.loops().await(peers.configured(), time.plus(MAX_MARGIN));
        }
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
