package io.raftkit.runtime.membership;

import io.raftkit.consensus.Message;
import io.raftkit.consensus.RaftCore;
import io.raftkit.consensus.RestoredMembers;
import io.raftkit.damage.InitFile;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.node.Availability;
import io.raftkit.runtime.node.Bootstrap;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.LogStore;
import jakarta.inject.Inject;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a new cluster from beginning until somebody calls {@link #init} on one member, because members whose volumes
 * are not mounted look exactly like new ones. From any thread.
 *
 * <p>A newcomer writes the first entry when all other members have proposed the same cluster. While the gate is closed,
 * it removes those proposals from the messages that this node receives. The node still sends its own proposal. So the
 * one member whose gate is open writes the first entry, and the others copy it like members that have missed the
 * beginning. A node that lists only itself gets no proposals, so its core is told to wait.
 */
@NodeScope
public final class InitGate {
    private static final Log LOG = Log.of(InitGate.class);

    /**
     * Loopback, or the form that the examples use with a {@code MemoryNetwork}. Judges only the text: a lookup could
     * block, and a name may resolve to loopback on one machine only.
     */
    private static final Pattern ON_THIS_MACHINE =
            Pattern.compile("(?i)memory:.*|(|localhost|127(\\.(25[0-5]|2[0-4]\\d|1?\\d?\\d)){3}|\\[[0:]+:0*1]):\\d+");

    private final NodeSettings settings;
    private final Peers peers;
    private final Availability availability;
    private final Lifecycle lifecycle;
    private final EventLoop disk;
    private final EventLoop raft;
    private final RaftCore core;
    private final @Nullable InitFile file;
    private final boolean wasEmpty;

    /** The members whose proposal was removed. Their stores are empty, and they have heard from all members. */
    private final Set<NodeId> emptyMembers = ConcurrentHashMap.newKeySet();

    private volatile boolean isClosed;

    @Inject
    InitGate(
            NodeSettings settings,
            LogStore store,
            RecoveredLog log,
            Peers peers,
            Availability availability,
            Lifecycle lifecycle,
            NodeLoops loops,
            RaftCore core) {
        this.core = core;
        this.raft = loops.raft();
        this.settings = settings;
        this.peers = peers;
        this.availability = availability;
        this.lifecycle = lifecycle;
        this.disk = loops.disk();
        this.file = settings.limits().isShared() ? null : InitFile.of(store).orElse(null);
        this.wasEmpty = log.lastIndex() == 0;
        this.isClosed = store.isDurable() && wasEmpty && log.former() == null && needsInit(settings);
    }

    /** A replica on a host needs none: somebody has created its group, and a host with an empty disk has no groups. */
    private static boolean needsInit(NodeSettings settings) {
        return settings.bootstrap() == Bootstrap.AFTER_INIT
                && settings.joinAs() == null
                && !settings.limits().isShared()
                && !settings.members().stream().map(Endpoint::address).allMatch(InitGate::isOnThisMachine);
    }

    private static boolean isOnThisMachine(String address) {
        return ON_THIS_MACHINE.matcher(address).matches();
    }

    /** Call it before the core's first step. */
    public void holdCore() {
        core.awaitInit(isClosed && settings.others().isEmpty());
    }

    /** Reports the wait, and watches the {@link InitFile}. Called once the node has connected to its members. */
    public synchronized void start() {
        if (file != null && file.exists()) {
            open();
        }
        if (isWaiting()) {
            String reason = reason();
            availability.awaitsInit(reason);
            LOG.warn("{} {}", settings, reason);
        }
        if (file != null) {
            watch(file);
            deleteOnceBegun(file);
        }
    }

    private String reason() {
        String step = file == null
                ? "call RaftNode.init(), or run 'raftkit init' with a port of this node"
                : "run '" + file.command() + "' on this machine (it only creates the empty file " + file.path() + ")";
        return "has an empty log, and waits for its cluster. If the cluster has run before, check that the disks of"
                + " its members are mounted. If it is new, start all of " + settings.members()
                + ". Then, for one member only, "
                + step;
    }

    private void watch(InitFile file) {
        if (isWaiting()) {
            disk.schedule(settings.config().heartbeatInterval().toNanos(), lifecycle.guard(() -> {
                if (file.exists()) {
                    open();
                }
                watch(file);
            }));
        }
    }

    /** A file that stayed would let the node begin a second cluster after the loss of its log. */
    private void deleteOnceBegun(InitFile file) {
        var _ = peers.configured().thenRun(() -> disk.execute(lifecycle.guard(() -> delete(file))));
    }

    private void delete(InitFile file) {
        try {
            file.delete();
        } catch (IOException e) {
            LOG.warn("{} cannot delete {}. Delete it, or it counts again: {}", settings, file.path(), e.toString());
        }
    }

    /** See {@code RaftNode.init}. */
    public boolean init() {
        if (settings.neverBootstraps() && wasEmpty && peers.cluster().equals(ClusterId.NONE)) {
            throw new InvalidRequestException(
                    settings + " begins no cluster, because neverBootstrap is set: restart all members without it");
        }
        return open();
    }

    private synchronized boolean open() {
        if (!isWaiting() || availability.hasLostData()) {
            return false;
        }
        isClosed = false;
        raft.execute(lifecycle.guard(() -> core.awaitInit(false)));
        availability.awaitsInit(null);
        LOG.info("{} is initialized: the cluster begins once all of {} are connected", settings, settings.members());
        return true;
    }

    private boolean isWaiting() {
        return isClosed && peers.cluster().equals(ClusterId.NONE);
    }

    /** See {@code RaftNode.awaitsInit}. */
    public boolean awaitsOnlyInit() {
        return isWaiting()
                && !availability.hasLostData()
                && settings.others().stream().map(Endpoint::id).allMatch(emptyMembers::contains);
    }

    /**
     * The message as the core may see it. A server that searches for its leader (nonce 0) names a cluster that exists,
     * and the proposal of a restored member can only make this node report that it lacks the backup, so both pass.
     */
    public Message filter(NodeId from, Message message) {
        if (!(message instanceof Message.Introduce sent)
                || !isWaiting()
                || sent.nonce() == 0
                || sent.proposed().equals(ClusterId.NONE)
                || !RestoredMembers.haveSameBackup(peers.configuration(), sent.proposed())) {
            return message;
        }
        if (settings.others().stream().map(Endpoint::id).anyMatch(from::equals)) {
            emptyMembers.add(from);
        }
        return new Message.Introduce(
                sent.incarnation(), ClusterId.NONE, sent.nonce(), sent.echo(), sent.members(), sent.levels());
    }
}
