package io.raftkit.system.mistakes;

import io.raftkit.Session;
import io.raftkit.client.GroupClient;
import io.raftkit.client.RaftClient;
import io.raftkit.fixtures.Text;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.GroupId;
import io.raftkit.system.mistakes.Ledger.Write;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A remote application that writes new keys all the time, with one session for each group. */
final class Writers implements AutoCloseable {
    /** The state machine. It answers a command with the index and time of its entry. */
    static final class Keys extends Text {
        private final Runnable atSnapshot;

        Keys(Runnable atSnapshot) {
            this.atSnapshot = atSnapshot;
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            replace(text() + command.toUtf8() + "\n");
            return Bytes.utf8(context.index() + " " + context.timestamp());
        }

        @Override
        public Capture capture() {
            atSnapshot.run();
            return super.capture();
        }
    }

    private record Link(Session session, ClusterId cluster) {}

    private final Map<GroupId, Ledger> ledgers = new ConcurrentSkipListMap<>();
    private final Map<GroupId, Link> links = new ConcurrentHashMap<>();
    private final Map<GroupId, Throwable> lastFailures = new ConcurrentHashMap<>();
    private final Queue<GroupId> idle = new ConcurrentLinkedQueue<>();
    private final AtomicLong keys = new AtomicLong();
    private final ScheduledExecutorService pace = Executors.newSingleThreadScheduledExecutor();
    private volatile @Nullable RaftClient client;

    /** Sends at most this many writes a second, to the groups in turn. */
    Writers(int rate) {
        var _ = pace.scheduleWithFixedDelay(this::writeNext, 0, 1000 / rate, TimeUnit.MILLISECONDS);
    }

    /** Closes the former client. */
    void use(@Nullable RaftClient next) {
        RaftClient former = client;
        client = next;
        if (former != null) {
            former.close();
        }
    }

    /** The group need not exist yet. */
    void add(GroupId group) {
        if (ledgers.putIfAbsent(group, new Ledger()) == null) {
            idle.add(group);
        }
    }

    Set<GroupId> groups() {
        return ledgers.keySet();
    }

    Ledger ledger(GroupId group) {
        return Objects.requireNonNull(ledgers.get(group));
    }

    int acknowledged() {
        return ledgers.values().stream().mapToInt(each -> each.writes().size()).sum();
    }

    private void writeNext() {
        GroupId group = idle.poll();
        if (group == null) {
            return;
        }
        var _ = CompletableFuture.completedFuture(group)
                .thenCompose(this::link)
                .thenCompose(link -> write(group, link))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        lastFailures.put(group, failure);
                        Optional.ofNullable(links.remove(group))
                                .ifPresent(link -> link.session().close());
                    }
                    idle.add(group);
                });
    }

    private CompletableFuture<Link> link(GroupId group) {
        Link open = links.get(group);
        if (open != null) {
            return CompletableFuture.completedFuture(open);
        }
        GroupClient access = Objects.requireNonNull(client).group(group);
        return Session.open(access)
                .thenCompose(session -> clusterOf(access).thenApply(cluster -> {
                    ledger(group).writesGoTo(cluster);
                    return links.computeIfAbsent(group, any -> new Link(session, cluster));
                }));
    }

    /** A {@code GroupClient} stays with the cluster that has answered it first. */
    static CompletableFuture<ClusterId> clusterOf(GroupClient access) {
        return access.administration()
                .status()
                .thenApply(status -> status.configuration().clusterId());
    }

    private CompletableFuture<Void> write(GroupId group, Link link) {
        String key = String.valueOf(keys.incrementAndGet());
        return link.session().propose(Bytes.utf8(key)).thenAccept(answer -> {
            String[] entry = answer.toUtf8().split(" ", -1);
            ledger(group)
                    .acknowledge(new Write(key, link.cluster(), Long.parseLong(entry[0]), Long.parseLong(entry[1])));
        });
    }

    /** Waits until each group has acknowledged a write that was sent after this call. */
    void awaitWrites() {
        long sent = keys.get();
        ledgers.forEach((group, ledger) -> {
            try {
                Oracle.await(
                        group + " acknowledges a write",
                        () -> ledger.writes().stream().anyMatch(write -> Long.parseLong(write.key()) > sent));
            } catch (AssertionError e) {
                throw new AssertionError(e.getMessage() + "; its last failure: " + lastFailures.get(group), e);
            }
        });
    }

    @Override
    public void close() {
        pace.shutdownNow();
        use(null);
    }
}
