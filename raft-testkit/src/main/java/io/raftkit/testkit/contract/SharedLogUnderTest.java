package io.raftkit.testkit.contract;

import static io.raftkit.testkit.contract.LogStoreUnderTest.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.SharedLog;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A shared log under test, with a model of its replicas and of their contents, across restarts and crashes. */
final class SharedLogUnderTest implements AutoCloseable {
    static final GroupId DEPLOYMENT = GroupId.of("deployment");

    private final Supplier<SharedLog> opener;
    private final RandomGenerator random;
    private final Map<GroupId, Incarnation> incarnations = new LinkedHashMap<>();
    private final Map<GroupId, LogStoreUnderTest> logs = new LinkedHashMap<>();
    private final Set<GroupId> open = new LinkedHashSet<>();
    private final Set<Incarnation> used = new HashSet<>();
    private ManualEventLoop loop = new ManualEventLoop();
    private @Nullable SharedLog store;
    private @Nullable Incarnation incarnation;

    /** The group whose creation or removal has begun and not returned. */
    private @Nullable GroupId undecided;

    /** {@code opener} creates the store each time that it is opened; {@code random} gives the incarnations. */
    SharedLogUnderTest(Supplier<SharedLog> opener, RandomGenerator random) {
        this.opener = opener;
        this.random = random;
    }

    SharedLog store() {
        return Objects.requireNonNull(store, "the store is not open");
    }

    /** Opens the store, and checks that it has exactly the replicas that were created and not removed. */
    Incarnation open(String when) {
        loop = new ManualEventLoop();
        open.clear();
        store = null;
        store = opener.get();
        Incarnation found = store.recover(new SharedLog.Context(DEPLOYMENT, SELF, loop, DiskListener.NONE, random));
        if (incarnation != null) {
            assertThat(found).as(when + ": the store keeps its incarnation").isEqualTo(incarnation);
        }
        incarnation = found;
        if (undecided != null) {
            decide(undecided, store.replicas().get(undecided));
        }
        checkReplicas(when);
        return found;
    }

    /** Opens the store and all replicas, each of which must contain all its acknowledged writes. */
    void openAll(String when) {
        open(when);
        checkAll(when);
    }

    /** Closes the store and opens it again, leaving its replicas closed. */
    void reopen(String when) {
        close();
        open(when);
    }

    /** Opens all replicas, and checks their contents. */
    void checkAll(String when) {
        groups().forEach(group -> replica(group, when).checkReads(when + ", replica of " + group));
    }

    private void decide(GroupId group, @Nullable Incarnation found) {
        undecided = null;
        if (found == null) {
            incarnations.remove(group);
            logs.remove(group);
        } else if (!incarnations.containsKey(group)) {
            assertThat(used.add(found))
                    .as("each new replica has an incarnation of its own, and a removed one never comes back")
                    .isTrue();
            incarnations.put(group, found);
            logs.put(group, new LogStoreUnderTest(group, () -> loop, () -> store().open(group)));
        }
    }

    private void checkReplicas(String when) {
        assertThat(store().replicas())
                .as(when + ": replicas() has the replicas that were created and not removed")
                .isEqualTo(incarnations);
    }

    /** The groups that have a replica. */
    List<GroupId> groups() {
        return List.copyOf(incarnations.keySet());
    }

    /** Creates a replica, and opens it. */
    LogStoreUnderTest create(GroupId group) {
        undecided = group;
        decide(group, store().create(group));
        checkReplicas("after create(" + group + ")");
        return replica(group, "after create()");
    }

    /** The replica of a group; opens it if it is closed. */
    LogStoreUnderTest replica(GroupId group, String when) {
        LogStoreUnderTest log = Objects.requireNonNull(logs.get(group));
        if (open.add(group)) {
            assertThat(log.open(when + ", replica of " + group).incarnation())
                    .as(when + ": a replica has the incarnation that create() returned")
                    .isEqualTo(incarnations.get(group));
        }
        return log;
    }

    /** Closes a replica if it is open, after its writes have completed. */
    void close(GroupId group) {
        if (open.remove(group)) {
            runDiskLoop();
            Objects.requireNonNull(logs.get(group)).store().close();
        }
    }

    /** Closes a replica, and removes it. */
    void remove(GroupId group) {
        close(group);
        undecided = group;
        store().remove(group);
        decide(group, null);
        checkReplicas("after remove(" + group + ")");
    }

    /** Runs the tasks and timers of the disk loop. */
    void runDiskLoop() {
        loop.runAll();
        loop.passTime();
        logs.values().forEach(LogStoreUnderTest::checkOrder);
    }

    /** Closes the replicas and the store, which must make all writes durable. */
    @Override
    public void close() {
        open.forEach(group -> Objects.requireNonNull(logs.get(group)).close());
        open.clear();
        store().close();
    }

    /** Closes a store whose power has failed, so that it releases what it holds in this process. */
    void closeQuietly() {
        logs.values().forEach(LogStoreUnderTest::closeQuietly);
        try {
            if (store != null) {
                store.close();
            }
        } catch (RuntimeException e) {
            // Expected without power.
        }
    }
}
