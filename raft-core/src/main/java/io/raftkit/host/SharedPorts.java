package io.raftkit.host;

import io.raftkit.host.loops.SharedLoops;
import io.raftkit.host.watch.HostWatch;
import io.raftkit.host.wire.SharedTransport;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Risk;
import io.raftkit.runtime.Closing;
import io.raftkit.runtime.limits.SharedLimits;
import io.raftkit.runtime.node.ActiveVersions;
import io.raftkit.runtime.node.HostServices;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.EventLoops;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.SharedLog;
import io.raftkit.spi.Transport;
import java.util.List;
import java.util.stream.Stream;

/** The log, transport and event loops of a host: opens and closes them, and gives each group its views of them. */
public final class SharedPorts implements AutoCloseable, RiskSource {
    private final HostSettings settings;
    private final SharedLog log;
    private final SharedLoops loops;
    private final SharedLimits limits;
    private final SharedTransport transport;
    private final HostWatch watch;
    private final ActiveVersions versions = new ActiveVersions();

    SharedPorts(HostSettings settings, HostPorts ports) {
        this.settings = settings;
        this.log = ports.log();
        this.loops = new SharedLoops(settings.id(), settings.limits(), ports.loops(), ports.transport()::openLoop);
        this.limits = new SharedLimits(settings.limits(), loops.clock());
        this.transport = new SharedTransport(ports.transport(), loops.raft());
        this.watch = new HostWatch(
                settings.id(),
                settings.config(),
                transport,
                settings.newRandom().nextLong());
    }

    /** Recovers the log that all groups share, and returns the host's {@link Incarnation}. */
    Incarnation recover(DiskListener listener) {
        return log.recover(
                new SharedLog.Context(settings.deployment(), settings.id(), disk(), listener, settings.newRandom()));
    }

    void listen(Incarnation incarnation) {
        transport.start(new Transport.Local(settings.deployment(), settings.self(), incarnation));
        watch.start();
    }

    public SharedTransport transport() {
        return transport;
    }

    public HostWatch watch() {
        return watch;
    }

    /** The event loops for work that belongs to no group. */
    public EventLoops ownLoops() {
        return loops.own();
    }

    EventLoop disk() {
        return loops.disk();
    }

    Transport transportOf(GroupId group) {
        return transport.view(group);
    }

    EventLoops loopsOf(GroupId group, boolean ownsApplyThread) {
        return loops.view(group, ownsApplyThread);
    }

    HostServices hostingOf(GroupPlan plan) {
        return new HostServices(limits.open(), watch.view(plan.group(), plan.log() == null), versions);
    }

    @Override
    public List<Risk> risks() {
        return Stream.concat(RiskSource.of(log).stream(), transport.risks().stream())
                .toList();
    }

    /** Call this after all nodes are closed. */
    @Override
    public void close() {
        Closing closing = new Closing();
        closing.run(watch::close);
        closing.run(transport::close);
        closing.run(loops::close);
        closing.run(log::close);
        closing.finish();
    }

    /** See {@link SharedLimits#logMeasured}. */
    void logMeasured(long usableBytes, long entryBytes) {
        limits.logMeasured(usableBytes, entryBytes);
    }
}
