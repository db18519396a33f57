package io.raftkit.host;

import io.raftkit.model.GroupId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Log;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.SharedLog;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Keeps the shared log within {@code maxLogBytes}. While the limit is exceeded, asks the groups with the longest logs
 * to compact them, twice a second. A group may decline and no write is refused, so a persistent excess is reported as a
 * risk. No timer runs below the limit. Thread-safe; the periodic checks run on the disk loop.
 */
public final class LogBound implements Replicas.Observer, RiskSource {
    private static final Log LOG = Log.of(LogBound.class);
    private static final long ROUND_NANOS = 500_000_000;
    private static final int ROUNDS_UNTIL_RISK = 60;

    /**
     * A group that is asked to compact keeps a quarter of its applied entries, so that a follower that lags a little
     * needs no snapshot.
     */
    private static final int KEPT_DIVISOR = 4;

    private record Held(GroupId group, long bytes) {}

    private final HostSettings settings;
    private final SharedLog log;
    private final Replicas replicas;
    private final AtomicBoolean hasRounds = new AtomicBoolean();

    /** The groups with a pending compaction request. Prevents requests from piling up for a blocked group. */
    private final Set<GroupId> asked = ConcurrentHashMap.newKeySet();

    private volatile List<Risk> risks = List.of();

    public LogBound(HostSettings settings, SharedLog log, Replicas replicas) {
        this.settings = settings;
        this.log = log;
        this.replicas = replicas;
    }

    @Override
    public void started(Replica replica) {
        asked.remove(replica.group());
        check();
    }

    @Override
    public void closed(Replica replica) {
        asked.remove(replica.group());
    }

    /** Tells the groups the free space of the log's disk, and the log's size. */
    public void measured(long usableBytes) {
        replicas.shared().logMeasured(usableBytes, log.entryBytes());
    }

    private boolean isExceeded() {
        return log.entryBytes() > settings.maxLogBytes();
    }

    /** Starts the periodic compaction requests if the limit is exceeded. Call this when the log has grown. */
    public void check() {
        if (isExceeded() && !replicas.running().isEmpty() && hasRounds.compareAndSet(false, true)) {
            replicas.shared().disk().execute(() -> round(0));
        }
    }

    private void round(long number) {
        if (!isExceeded()) {
            risks = List.of();
            hasRounds.set(false);
            check();
            return;
        }
        replicas.shared().disk().schedule(ROUND_NANOS, () -> round(number + 1));
        List<Held> longest = beyondTheirShare();
        longest.forEach(held -> replicas.running(held.group()).ifPresent(this::ask));
        if (number >= ROUNDS_UNTIL_RISK && !longest.isEmpty()) {
            report(longest);
        }
    }

    /**
     * Returns the groups that exceed their fair share. Three quarters of the limit are divided equally, and unused
     * shares are redistributed. A group that does not compact is charged only its share, so it cannot force the other
     * groups to take snapshots constantly.
     */
    private List<Held> beyondTheirShare() {
        List<Held> all = replicas.stored().stream()
                .map(group -> new Held(group, log.entryBytes(group)))
                .sorted(Comparator.comparingLong(Held::bytes).reversed())
                .toList();
        long left = settings.maxLogBytes() / 4 * 3;
        int count = all.size();
        while (count > 0 && all.get(count - 1).bytes() <= left / count) {
            left -= all.get(--count).bytes();
        }
        return all.subList(0, count);
    }

    private void ask(Replica replica) {
        NodeStatus status = replica.node().monitor().status();
        long applied = status.lastApplied() - status.firstIndex() + 1;
        if (applied > 0 && asked.add(replica.group())) {
            replica.node()
                    .shortenLog(status.lastApplied() - applied / KEPT_DIVISOR, () -> asked.remove(replica.group()));
        }
    }

    /**
     * Reports that the log stays above its limit. This risk raises no alert, because large states need a long log.
     * Failed snapshots are reported separately.
     */
    private void report(List<Held> longest) {
        Set<GroupId> groups =
                new LinkedHashSet<>(longest.stream().map(Held::group).toList());
        String description = "the log of " + settings + " stays above its maxLogBytes of " + settings.maxLogBytes()
                + " with " + log.entryBytes() + " bytes, most of them of " + HostRisks.names(groups)
                + ". A group keeps its log while it is stopped, takes no snapshots, sends one, or has a state that is"
                + " larger than that log. Raise maxLogBytes (on a server, hostMaxLogBytes), or move groups away";
        if (risks.isEmpty()) {
            LOG.warn("{}", description);
        }
        risks = List.of(new Risk(Risk.Kind.SETUP, description));
    }

    @Override
    public List<Risk> risks() {
        return risks;
    }
}
