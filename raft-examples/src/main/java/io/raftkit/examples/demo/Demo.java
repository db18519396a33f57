package io.raftkit.examples.demo;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.examples.kv.Queries;
import io.raftkit.examples.kv.ReplicatedKeyValues;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** The steps of the demo. Each has a deadline, and checks the result that it prints. */
final class Demo {
    private static final int PAIRS = 1000;
    private static final int MORE_PAIRS = 200;
    private static final int DIGEST_DIGITS = 16;
    private static final int POLL_MILLIS = 2;

    /** Ends a step that hangs. On a slow machine, an election or a write may take much longer than usual. */
    static final Duration STEP_LIMIT = Duration.ofSeconds(60);

    private final Terminal terminal;
    private final DemoCluster cluster;

    /** A check that failed. */
    static final class Failure extends RuntimeException {
        private static final long serialVersionUID = 1;

        Failure(String message) {
            super(message);
        }
    }

    /** Returns a value once the awaited state is reached. */
    private interface Condition<T> {
        Optional<T> check() throws InterruptedException;
    }

    Demo(Terminal terminal, DemoCluster cluster) {
        this.terminal = terminal;
        this.cluster = cluster;
    }

    /**
     * Runs all steps.
     *
     * @throws Failure if a check failed, or a step exceeded its deadline
     */
    void run() throws InterruptedException {
        Election first = elect();
        double commitsPerSecond = populate();
        NodeId old = awaitLeader().id();
        double handover = handOver(old);
        double catchUp = restart(old);
        requireEqualStates();
        terminal.line("");
        terminal.figure(
                "time to first leader",
                seconds(first.sinceStart()) + ", " + seconds(first.sinceAllRan())
                        + " of it after the third node was up");
        terminal.figure("commits", String.format(Locale.ROOT, "%,.0f per second", commitsPerSecond));
        terminal.figure("handover", seconds(handover) + " from the stop to the next commit");
        terminal.figure("catching up", seconds(catchUp) + " from the restart");
    }

    private Election elect() throws InterruptedException {
        terminal.heading(1, "Three nodes start and elect a leader");
        double before = terminal.seconds();
        for (Endpoint member : cluster.members()) {
            cluster.start(member.id());
            terminal.event(member.id() + "  listens on " + member.address());
        }
        double up = terminal.seconds();
        RaftNode leader = awaitLeader();
        double elected = terminal.seconds();
        terminal.passed(leader.id() + " leads term " + leader.status().term());
        return new Election(elected - before, elected - up);
    }

    /** The duration of the first election in seconds, measured from before and from after the three nodes start. */
    private record Election(double sinceStart, double sinceAllRan) {}

    private double populate() throws InterruptedException {
        terminal.heading(2, count(PAIRS) + " pairs are written through the leader");
        RaftNode leader = awaitLeader();
        double before = terminal.seconds();
        write(leader, "key-", PAIRS);
        double taken = terminal.seconds() - before;
        double rate = PAIRS / taken;
        terminal.passed(
                String.format(Locale.ROOT, "%s commits in %s: %,.0f per second", count(PAIRS), seconds(taken), rate));
        for (RaftNode node : cluster.running()) {
            awaitPairs(node, PAIRS);
            terminal.event(node.id() + "  " + count(PAIRS) + " pairs, the last is " + sample(node));
        }
        terminal.passed("all three nodes hold them");
        return rate;
    }

    private double handOver(NodeId old) throws InterruptedException {
        terminal.heading(3, "The leader, " + old + ", transfers leadership and stops");
        double before = terminal.seconds();
        cluster.stop(old);
        terminal.event(old + " is stopped");
        RaftNode leader = awaitLeader();
        write(leader, "after-handover-", 1);
        double taken = terminal.seconds() - before;
        terminal.passed(leader.id() + " leads term " + leader.status().term() + ", and commits again " + seconds(taken)
                + " after the stop");
        write(leader, "more-", MORE_PAIRS - 1);
        terminal.passed(MORE_PAIRS + " more pairs are committed by two nodes of three");
        return taken;
    }

    private double restart(NodeId old) throws InterruptedException {
        terminal.heading(4, old + " restarts with its data");
        long goal = awaitLeader().status().commitIndex();
        double before = terminal.seconds();
        RaftNode node = cluster.start(old);
        long found = node.status().lastIndex();
        await(
                () -> node.status().lastApplied() >= goal ? Optional.of(node) : Optional.empty(),
                STEP_LIMIT,
                () -> old + " did not catch up: it has applied " + node.status().lastApplied() + " entries of " + goal);
        awaitPairs(node, PAIRS + MORE_PAIRS);
        double taken = terminal.seconds() - before;
        terminal.passed(old + " restarted with " + count(found) + " entries and caught up to entry " + count(goal)
                + " in " + seconds(taken));
        return taken;
    }

    private void requireEqualStates() throws InterruptedException {
        terminal.heading(5, "Are the three state machines equal?");
        awaitApplied(awaitLeader().status().commitIndex());
        List<Bytes> digests = new ArrayList<>();
        for (RaftNode node : cluster.running()) {
            awaitPairs(node, PAIRS + MORE_PAIRS);
            Bytes digest = await(node.query(Queries.digest(), Consistency.LOCAL), "the digest of " + node.id());
            digests.add(digest);
            String hex = HexFormat.of().formatHex(digest.toByteArray()).substring(0, DIGEST_DIGITS);
            terminal.event(node.id() + "  " + count(PAIRS + MORE_PAIRS) + " pairs at entry "
                    + count(node.status().lastApplied()) + ", sha-256 " + hex + "...");
        }
        if (digests.size() != DemoCluster.SIZE || digests.stream().distinct().count() != 1) {
            throw new Failure("the state machines differ");
        }
        terminal.passed("they are equal");
    }

    /** Writes key-value pairs concurrently, and returns when all are committed and applied. */
    private void write(RaftNode leader, String prefix, int count) throws InterruptedException {
        ReplicatedKeyValues store = new ReplicatedKeyValues(leader, STEP_LIMIT);
        List<CompletableFuture<Void>> writes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            writes.add(store.set(prefix + i, Bytes.utf8("value of " + prefix + i)));
        }
        for (CompletableFuture<Void> write : writes) {
            await(write, "a write through " + leader.id());
        }
    }

    /**
     * Polls until the node holds the expected number of key-value pairs. A single read is not enough, because even the
     * leader's commit index can be stale after an election.
     */
    private void awaitPairs(RaftNode node, long expected) throws InterruptedException {
        long actual = await(
                () -> Optional.of(pairs(node)).filter(count -> count >= expected),
                STEP_LIMIT,
                () -> node.id() + " did not get " + expected + " pairs within " + STEP_LIMIT.toSeconds() + " s");
        if (actual != expected) {
            throw new Failure(node.id() + " holds " + actual + " pairs instead of " + expected);
        }
    }

    private static long pairs(RaftNode node) throws InterruptedException {
        return Queries.size(await(node.query(Queries.size(), Consistency.LOCAL), "the size of " + node.id()));
    }

    private String sample(RaftNode node) throws InterruptedException {
        String key = "key-" + (PAIRS - 1);
        Bytes result = await(node.query(Queries.get(key), Consistency.LOCAL), key + " of " + node.id());
        Bytes value = Queries.value(result).orElseThrow(() -> new Failure(node.id() + " does not hold " + key));
        return key + "=\"" + value.toUtf8() + "\"";
    }

    /** The leader, once all running nodes follow it. */
    private RaftNode awaitLeader() throws InterruptedException {
        return await(
                () -> cluster.leader().filter(this::isFollowed),
                STEP_LIMIT,
                () -> "no leader was elected within " + STEP_LIMIT.toSeconds() + " s");
    }

    private boolean isFollowed(RaftNode leader) {
        return cluster.running().stream()
                .allMatch(node -> leader.id().equals(node.status().leader()));
    }

    private void awaitApplied(long index) throws InterruptedException {
        await(
                () -> cluster.running().stream().allMatch(node -> node.status().lastApplied() >= index)
                        ? Optional.of(index)
                        : Optional.empty(),
                STEP_LIMIT,
                () -> "entry " + index + " was not applied on all nodes within " + STEP_LIMIT.toSeconds() + " s");
    }

    private <T> T await(Condition<T> condition, Duration limit, Supplier<String> otherwise)
            throws InterruptedException {
        long start = System.nanoTime();
        while (true) {
            Optional<T> reached = condition.check();
            if (reached.isPresent()) {
                return reached.get();
            }
            cluster.failure().ifPresent(cause -> {
                throw new Failure("a node has stopped: " + cause.getMessage());
            });
            if (System.nanoTime() - start > limit.toNanos()) {
                throw new Failure(otherwise.get());
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private static <T> T await(CompletableFuture<T> future, String what) throws InterruptedException {
        try {
            return future.get(STEP_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new Failure(what + " failed: " + cause.getMessage());
        } catch (TimeoutException e) {
            throw new Failure(what + " took more than " + STEP_LIMIT.toSeconds() + " s");
        }
    }

    private static String seconds(double value) {
        return String.format(Locale.ROOT, "%.2f s", value);
    }

    private static String count(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }
}
