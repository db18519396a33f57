package io.raftkit.runtime;

import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Levels;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeGauges;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Risk;
import io.raftkit.runtime.node.DiskPolicy;
import io.raftkit.runtime.node.EventReporter;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.Measurements;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.PreStartServices;
import io.raftkit.spi.NodeObserver;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Provides a node's status, health, gauges and measurements. From any thread. Methods that need a started node throw
 * {@link IllegalStateException} before the start.
 */
public final class NodeMonitor {
    private final NodeSettings settings;
    private final Lifecycle lifecycle;
    private final Measurements measurements;
    private final EventReporter reporter;
    private final DiskPolicy disk;

    /** Returns null until the node has started. */
    private final Supplier<@Nullable NodeComponent> node;

    NodeMonitor(NodeSettings settings, PreStartServices parts, Supplier<@Nullable NodeComponent> node) {
        this.settings = settings;
        this.disk = parts.diskPolicy();
        this.lifecycle = parts.lifecycle();
        this.measurements = parts.measurements();
        this.reporter = parts.reporter();
        this.node = node;
    }

    public NodeId id() {
        return settings.self();
    }

    public GroupId group() {
        return settings.group();
    }

    /** See {@code RaftNode.status}. */
    public NodeStatus status() {
        return started().status();
    }

    /** The term of the last entry in the log. */
    public long lastTerm() {
        return started().raftLoop().lastTerm();
    }

    /** The last entry in the log that may be a command. */
    public LogId lastCommand() {
        return started().nodeLog().lastCommand();
    }

    /** See {@code RaftNode.awaitsConfirmation}. */
    public boolean awaitsConfirmation() {
        NodeComponent started = node.get();
        return started != null
                && started.rollout().awaitsConfirmation(started.status().configuration());
    }

    /** See {@code RaftNode.init}. */
    public boolean init() {
        NodeComponent started = started();
        if (!lifecycle.isRunning()) {
            throw lifecycle.stopped();
        }
        return started.initGate().init();
    }

    /** See {@code RaftNode.awaitsInit}. */
    public boolean awaitsInit() {
        NodeComponent started = node.get();
        return started != null && lifecycle.isRunning() && started.initGate().awaitsOnlyInit();
    }

    /** See {@code RaftNode.declaredVersion}. */
    public int declaredVersion() {
        NodeComponent started = node.get();
        if (started == null) {
            return 0;
        }
        int own = settings.levels().application();
        return started.rollout().isReleased()
                ? own
                : Math.min(own, started.status().configuration().levels().application());
    }

    /** See {@code RaftNode.supportedLevels}. */
    public Levels supportedLevels() {
        return settings.levels();
    }

    public boolean isSpareIn(Configuration configuration) {
        return configuration
                .member(id())
                .filter(self -> settings.memberPolicy().isSpare(self, configuration))
                .isPresent();
    }

    /** See {@code MemberPolicy.freePlaces}. */
    public int freePlaces(Configuration configuration) {
        return settings.memberPolicy().freePlaces(configuration);
    }

    /** See {@code RaftNode.health}. */
    public NodeHealth health() {
        NodeComponent started = node.get();
        return started == null
                ? new NodeHealth(false, false, Duration.ZERO, settings + " is not started", NodeHealth.Cause.STOPPED)
                : started.healthCheck().of(started.status());
    }

    /** See {@code RaftNode.isOutvoted}. */
    public boolean isOutvoted() {
        NodeComponent started = node.get();
        return started != null && lifecycle.isRunning() && started.healthCheck().isOutvoted();
    }

    /** See {@code HealthCheck.stopsRollout}. */
    public boolean stopsRollout() {
        NodeComponent started = node.get();
        return started != null && lifecycle.isRunning() && started.healthCheck().stopsRollout(started.status());
    }

    /** See {@code RaftNode.toleratedFailures}. */
    public OptionalInt toleratedFailures() {
        return started().gauges().toleratedFailures(status(), health());
    }

    /** See {@code RaftNode.risks}. */
    public List<Risk> risks() {
        NodeComponent started = node.get();
        return started == null ? List.of() : started.riskCheck().present(started.status());
    }

    /** See {@code RaftNode.gauges}. */
    public NodeGauges gauges() {
        return started().gauges().read();
    }

    /** See {@code RaftNode.timerLateness}. */
    public Duration timerLateness() {
        return started().timers().lateness();
    }

    /** See {@code RaftNode.freeDiskBytes}. */
    public OptionalLong freeDiskBytes() {
        OptionalLong ofHost = settings.limits().sharedUsableBytes();
        return ofHost.isPresent() ? ofHost : disk.usableBytes();
    }

    /** See {@code RaftNode.advertiseClientPort}. */
    public void advertiseClientPort(String address) {
        started().clientAddresses().advertise(address);
    }

    /** See {@code RaftNode.clientPorts}. */
    public List<Endpoint> clientPorts() {
        return started().clientAddresses().of(status().configuration());
    }

    /** See {@code RaftNode.observe}. */
    public void observe(NodeObserver observer) {
        if (measurements.observe(observer)) {
            introduce(observer);
        }
    }

    /** See {@code RaftNode.addObserver}. */
    public void addObserver(NodeObserver observer) {
        if (measurements.add(observer)) {
            introduce(observer);
        }
    }

    /** See {@code RaftNode.removeObserver}. */
    public void removeObserver(NodeObserver observer) {
        measurements.remove(observer);
    }

    private void introduce(NodeObserver observer) {
        NodeComponent started = node.get();
        if (started != null) {
            // On the raft loop, so that the observer sees all changes of role and configuration, in order.
            started.loops().raft().execute(() -> measurements.reportPresent(started.status(), observer::equals));
        }
    }

    /** The new storage identity of a member that restarted without its data while this node was the leader. */
    public Optional<Incarnation> newIncarnation(NodeId member) {
        return reporter.newIncarnation(member);
    }

    /** The cause if the node has failed. */
    public Optional<Throwable> failure() {
        return lifecycle.failure();
    }

    /** The parts of the node. Throws {@link IllegalStateException} if it has never started. */
    NodeComponent started() {
        NodeComponent started = node.get();
        if (started == null) {
            throw new IllegalStateException(settings + " is not started");
        }
        return started;
    }
}
