package io.raftkit.testkit.contract;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The part of {@link SnapshotStoreContract} that tests {@link SnapshotStore#claim}, by which a starting node keeps
 * other nodes out of its store.
 */
abstract class ClaimingContract extends RunnerCheck {
    static final NodeId SELF = NodeId.of("n1");

    private static final Guarantee CLAIMS =
            new Guarantee("a node can claim a new store, and its own again after it was closed");
    private static final Guarantee CONSTANT = new Guarantee("isDurable() never changes");
    private static final Guarantee EXCLUSIVE = new Guarantee(
            "claim() throws a StorageException while another node uses the store, unless each has a place of its own");
    private static final Guarantee OWNED = new Guarantee("claim() throws a StorageException if the store has the "
            + "snapshots of another node or group, unless each has a place of its own");
    private static final Guarantee UNHARMED =
            new Guarantee("the claim of another node leaves the snapshots as they are");
    private static final Guarantee RECORDED = new Guarantee("incarnationOf() returns the incarnation that wrote or "
            + "received the snapshot, or UNKNOWN if none was recorded");

    /** The store that the test uses, claimed by {@link #SELF}. */
    SnapshotStore opened;

    abstract SnapshotStore open() throws IOException;

    abstract boolean refusesOtherNodes();

    /** Whether the store overrides {@link SnapshotStore#claim}.  */
    static boolean implementsClaim(SnapshotStore store) {
        return overrides(store, "claim", GroupId.class, NodeId.class);
    }

    static boolean overrides(SnapshotStore store, String method, Class<?>... parameters) {
        try {
            return store.getClass().getMethod(method, parameters).getDeclaringClass() != SnapshotStore.class;
        } catch (NoSuchMethodException e) {
            throw new LinkageError("raft-core is older than raft-testkit", e);
        }
    }

    final void assumeClaimsCanBeTested() {
        assumeTrue(refusesOtherNodes(), "the store does not keep a second node out: implement claim() for that");
    }

    /** Claims a store for {@link #SELF}, and closes it if that fails, as a node does. */
    final SnapshotStore claimed(SnapshotStore store) throws IOException {
        try {
            store.claim(GroupId.DEFAULT, SELF);
            return store;
        } catch (IOException | RuntimeException e) {
            store.close();
            throw e;
        }
    }

    @BeforeEach
    final void begin() throws IOException {
        opened = open();
        try {
            opened.claim(GroupId.DEFAULT, SELF);
        } catch (IOException | RuntimeException e) {
            throw CLAIMS.violated("claim() fails; open() must not call it", e);
        }
    }

    @AfterEach
    final void end() {
        opened.close();
    }

    final void reopen() throws IOException {
        opened.close();
        begin();
    }

    @Test
    void aStoreAlwaysGivesTheSameAnswerWhetherItIsDurable() throws IOException {
        boolean whileOpen = inspected(opened).isDurable();
        opened.close();
        boolean afterClose = opened.isDurable();
        opened = open();
        boolean beforeClaim = opened.isDurable();
        CONSTANT.check(
                beforeClaim == whileOpen && afterClose == whileOpen,
                "It is " + beforeClaim + " before claim(), " + whileOpen + " after it, and " + afterClose
                        + " after close()");
    }

    @Test
    void twoRunningNodesDoNotShareAPlace() throws IOException {
        assumeAPlaceOutsideTheStore();
        // Two attempts, because closing the refused store must not release the first node's claim.
        for (int attempt = 1; attempt <= 2; attempt++) {
            Optional<SnapshotStore> other = claimedBy(EXCLUSIVE, GroupId.DEFAULT, NodeId.of("n2"));
            if (other.isPresent()) {
                ExpectedSnapshot own = ExpectedSnapshot.take(opened, 10, 100);
                checkSeparate(EXCLUSIVE, other.get(), "n2, at attempt " + attempt + ",");
                checkUnharmed(own);
                return;
            }
        }
        checkUnharmed(ExpectedSnapshot.take(opened, 10, 100));
    }

    @Test
    void theSnapshotsOfAnotherNodeOrGroupAreRefused() throws IOException {
        assumeAPlaceOutsideTheStore();
        checkStrangersAreRefused(ExpectedSnapshot.take(opened, 10, 100));
    }

    /** A received snapshot belongs to the node that received it, although another one took it. */
    @Test
    void theReceivedSnapshotsOfAnotherNodeOrGroupAreRefused() throws IOException {
        assumeAPlaceOutsideTheStore();
        checkStrangersAreRefused(receiveWhole(10));
    }

    /**
     * If {@code incarnationOf} returned the node's current incarnation instead of the one that stored the snapshot, a
     * snapshot of another cluster could replace the log.
     */
    @Test
    void aSnapshotKeepsTheIncarnationThatStoredIt() throws IOException {
        Incarnation writer = new Incarnation(new UUID(1, 1));
        Incarnation receiver = new Incarnation(new UUID(2, 2));
        Snapshot restored = ExpectedSnapshot.take(opened, 5, 100).snapshot();
        reopen();
        opened.recordIncarnation(writer);
        checkIncarnation(restored, Incarnation.UNKNOWN);
        Snapshot written = ExpectedSnapshot.take(opened, 10, 100).snapshot();
        boolean records = !opened.incarnationOf(written).equals(Incarnation.UNKNOWN);
        if (!records) {
            gapsOfAdapter.add("incarnationOf(): the store does not return the recorded incarnation");
        }
        reopen();
        opened.recordIncarnation(receiver);
        checkIncarnation(written, records ? writer : Incarnation.UNKNOWN);
        Snapshot received = receiveWhole(20).snapshot();
        reopen();
        opened.recordIncarnation(writer);
        checkIncarnation(received, records ? receiver : Incarnation.UNKNOWN);
    }

    private void checkIncarnation(Snapshot snapshot, Incarnation expected) throws IOException {
        Incarnation found = opened.incarnationOf(snapshot);
        RECORDED.check(
                found.equals(expected),
                "Expected " + expected + " for the snapshot at " + snapshot.lastIncluded() + ", found " + found);
    }

    private ExpectedSnapshot receiveWhole(long index) throws IOException {
        ExpectedSnapshot sent = ExpectedSnapshot.expected(index, 100);
        try (SnapshotStore.Partial partial = opened.receive(sent.snapshot())) {
            partial.append(sent.state());
            partial.commit();
        }
        return sent;
    }

    private void checkStrangersAreRefused(ExpectedSnapshot own) throws IOException {
        opened.close();
        Optional<SnapshotStore> ofNode = claimedBy(OWNED, GroupId.DEFAULT, NodeId.of("n2"));
        if (ofNode.isPresent()) {
            checkSeparate(OWNED, ofNode.get(), "n2");
        }
        Optional<SnapshotStore> ofGroup = claimedBy(OWNED, GroupId.of("other"), SELF);
        if (ofGroup.isPresent()) {
            checkSeparate(OWNED, ofGroup.get(), "n1 of another group");
        }
        begin();
        checkUnharmed(own);
    }

    /**
     * Skips the test if the snapshots are on the heap. A wrong setting can make two nodes share a directory or a table,
     * but not a heap object.
     */
    @SuppressWarnings("ReferenceEquality") // the same object is meant
    private void assumeAPlaceOutsideTheStore() throws IOException {
        assumeClaimsCanBeTested();
        assumeTrue(opened.isDurable(), "the snapshots are in memory");
        SnapshotStore first = opened;
        reopen();
        assumeTrue(opened != first, "the snapshots are in the store object itself");
    }

    /** Opens the store and claims it for {@code node} of {@code group}; empty if the store refuses. */
    final Optional<SnapshotStore> claimedBy(Guarantee guarantee, GroupId group, NodeId node) {
        SnapshotStore store;
        try {
            store = open();
        } catch (IOException | RuntimeException refusedEvenEarlier) {
            return Optional.empty();
        }
        try {
            store.claim(group, node);
            return Optional.of(store);
        } catch (StorageException refused) {
            store.close();
            return Optional.empty();
        } catch (IOException | RuntimeException e) {
            store.close();
            throw guarantee.violated("claim() throws another exception", e);
        }
    }

    /** A store may accept every node, if it keeps their snapshots apart: for example, by a prefix of its keys. */
    private static void checkSeparate(Guarantee guarantee, SnapshotStore other, String who) throws IOException {
        try (other) {
            guarantee.check(
                    other.latest().isEmpty(),
                    who + " has claimed the store of n1, and finds its snapshot " + other.latest()
                            + ". A store in memory says so by isDurable(). If nodes are kept apart in another way,"
                            + " override refusesOtherNodes() of the contract");
            for (int index = 20; index <= 40; index += 10) {
                ExpectedSnapshot.take(other, index, 10);
            }
        }
    }

    private void checkUnharmed(ExpectedSnapshot own) throws IOException {
        own.checkLatest(UNHARMED, opened);
    }
}
