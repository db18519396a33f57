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
    private final EventLoops own;
    private final EventLoop disk;
    private final ActiveVersions versions = new ActiveVersions();

    SharedPorts(HostSettings settings, HostPorts ports) {
        this.settings = settings;
        this.log = ports.log();
        this.loops = new SharedLoops(settings.id(), settings.limits(), ports.loops());
        this.limits = new SharedLimits(settings.limits(), loops.clock());
        this.own = loops.own();
        this.disk = own.open(settings.id() + "-disk");
        String raft = settings.id() + "-raft";
        this.transport = new SharedTransport(
                ports.transport(), ports.transport().openLoop(raft).orElseGet(() -> own.open(raft)));
        this.watch = new HostWatch(
                settings.id(),
                settings.config(),
                transport,
                settings.newRandom().nextLong());
    }

    /** Recovers the log that all groups share, and returns the host's {@link Incarnation}. */
    Incarnation recover(DiskListener listener) {
        return log.recover(
                new SharedLog.Context(settings.deployment(), settings.id(), disk, listener, settings.newRandom()));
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
        return own;
    }

    EventLoop disk() {
        return disk;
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
