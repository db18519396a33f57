package io.raftkit.runtime.divergence;

import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.runtime.checksum.InitialStateDigest;
import io.raftkit.runtime.checksum.RunChecksums;
import io.raftkit.runtime.checksum.StateHash;
import io.raftkit.runtime.evidence.Disputes;
import io.raftkit.runtime.evidence.Evidence;
import io.raftkit.runtime.evidence.Statement.Mismatch;
import io.raftkit.runtime.evidence.Statement.Progress;
import io.raftkit.runtime.evidence.Statement.Testimony;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.session.ReplicatedState;
import io.raftkit.runtime.snapshot.StateHasher;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.Transport;
import jakarta.inject.Inject;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * This node's part in the running round: it hashes the state, testifies, and waits for the others. On the apply loop.
 */
@NodeScope
final class Witness {
    /** A hash that takes longer is announced. So after this time, each member that runs has said something. */
    private static final int HEARTBEATS_TO_ANNOUNCE = 5;

    private static final int HEARTBEATS_FOR_SILENT_MEMBERS = 100;

    /** Ten minutes by default, for a slow snapshot and the hash that follows it. */
    private static final int HEARTBEATS_FOR_WORKING_MEMBERS = 6_000;

    private final NodeSettings settings;
    private final ReplicatedState state;
    private final RunChecksums checksums;
    private final StateHasher hasher;
    private final InitialStateDigest first;
    private final ConditionTracker condition;
    private final Peers peers;
    private final EventLoop clock;

    /** The round at whose entry this node has captured its present state; 0 if there is none. */
    private long round;

    private long begunAt;
    private Progress progress = Progress.DONE;
    private @Nullable StateHash hash;
    private boolean isTesting;
    private boolean hasTestedRepetition;

    /** The last disputed results, and this node's checksum of them, which {@link RunChecksums} would soon forget. */
    private @Nullable Mismatch disputed;

    private long results;

    @Inject
    Witness(
            NodeSettings settings,
            ReplicatedState state,
            RunChecksums checksums,
            StateHasher hasher,
            InitialStateDigest first,
            ConditionTracker condition,
            Peers peers,
            NodeLoops loops) {
        this.settings = settings;
        this.state = state;
        this.checksums = checksums;
        this.hasher = hasher;
        this.first = first;
        this.condition = condition;
        this.peers = peers;
        this.clock = loops.apply();
        this.begunAt = clock.nanoTime();
    }

    /** Called at the entry of each dispute that opens a round, also during a replay. */
    void opened(@Nullable Mismatch mismatch) {
        begunAt = clock.nanoTime();
        if (mismatch != null) {
            disputed = mismatch;
            boolean isComparable = mismatch.version() == settings.levels().application();
            results = isComparable ? checksums.at(mismatch.last()) : RunChecksums.UNKNOWN;
        }
    }

    /** Takes part in the round that the last applied entry has opened. Runs {@code next} once the hash is known. */
    void join(boolean wantsHash, Runnable next) {
        long joined = state.disputes().round();
        round = joined;
        hash = null;
        hasTestedRepetition = false;
        progress = Progress.DONE;
        if (wantsHash && hasher.isSupported()) {
            progress = Progress.HASHING;
            boolean hasBegun = hasher.hash(state.disputes().isRoutine(), result -> {
                if (round == joined) {
                    hash = result.orElse(null);
                    progress = Progress.DONE;
                    next.run();
                }
            });
            progress = hasBegun ? progress : Progress.BUSY;
        }
    }

    /** Leaves the round, and forgets the results, because the state was replaced or accepted. */
    void leave() {
        round = 0;
        disputed = null;
    }

    boolean isInRound() {
        return round == state.disputes().round();
    }

    /** Whether only another round can get this node's hash. */
    boolean owesTestimony() {
        return !isInRound() || progress == Progress.BUSY;
    }

    /** Whether the log lacks this node's last word in the running round. */
    boolean hasMoreToSay() {
        Testimony logged = state.disputes().testimonies().get(settings.self());
        return isInRound() && (logged == null || logged.progress() == Progress.HASHING || isTesting);
    }

    /** The testimony that the log lacks; null if there is none. A test of the capture may run {@code next} later. */
    @Nullable
    Testimony testimony(Configuration members, Runnable next) {
        Disputes table = state.disputes();
        if (!isInRound() || (progress == Progress.HASHING && !hasWaited(HEARTBEATS_TO_ANNOUNCE))) {
            return null;
        }
        NodeId self = settings.self();
        isTesting = !hasTestedRepetition
                && table.testimonies().containsKey(self)
                && table.evidenceOn(self, members).asksIfRepeatable();
        hasTestedRepetition |= isTesting && hasher.testRepetition(true, next);
        long copiedAt = condition.copiedAt();
        boolean votes = disputed != null && disputed.equals(table.mismatch()) && copiedAt < disputed.first();
        Testimony testimony = new Testimony(
                self,
                round,
                settings.levels().application(),
                settings.outvoting(),
                copiedAt,
                votes ? results : RunChecksums.UNKNOWN,
                first.digest(),
                progress,
                hash,
                hasher.isRepeatable().orElse(null));
        return Objects.equals(testimony, table.testimonies().get(self)) ? null : testimony;
    }

    private boolean isWorking() {
        return isInRound() && progress == Progress.HASHING;
    }

    /** Whether a new round would discard no hash that is being computed. */
    boolean isRoundOver(Configuration members) {
        int testimonies = state.disputes().testimonies().size();
        boolean haveAllSpoken = testimonies >= Evidence.sizeOf(members) - (isInRound() ? 0 : 1);
        return (haveAllSpoken || hasWaited(2 * HEARTBEATS_TO_ANNOUNCE))
                && ((!isWorking() && !isAnyOther(Progress.HASHING)) || hasWaited(HEARTBEATS_FOR_WORKING_MEMBERS));
    }

    /** Whether the round should end without the testimonies that are missing. */
    boolean isRoundOverdue() {
        boolean isAwaited =
                (isInRound() && progress != Progress.DONE) || isAnyOther(Progress.HASHING) || isAnyOther(Progress.BUSY);
        return hasWaited(isAwaited ? HEARTBEATS_FOR_WORKING_MEMBERS : HEARTBEATS_FOR_SILENT_MEMBERS);
    }

    private boolean isAnyOther(Progress wanted) {
        return state.disputes().testimonies().values().stream()
                .filter(each -> each.progress() == wanted && !each.member().equals(settings.self()))
                .anyMatch(each -> peers.link(each.member())
                        .map(Transport.Link::isConnected)
                        .orElse(true));
    }

    private boolean hasWaited(int heartbeats) {
        return clock.nanoTime() - begunAt
                >= heartbeats * settings.config().heartbeatInterval().toNanos();
    }
}
