package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.StateMachines;
import io.raftkit.consensus.Message;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Risk;
import io.raftkit.recovery.Survivor;
import io.raftkit.spi.ForwardingStateMachine;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.Capture;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A version that counts each deposit twice must not change the deposits of the version before it. */
class ChangedLogicTest extends DepositVersions {
    // Without schemas.
    private static final Version<String> ONCE = new Version<>(Ledger.protocol(Codec.TEXT), Long::parseLong);
    private static final Version<String> TWICE = new Version<>(ONCE.protocol(), text -> 2 * Long.parseLong(text));

    private final Map<String, MemorySnapshotStore> stores = new HashMap<>();
    private UnaryOperator<RaftNodeBuilder> further = builder -> builder;
    private UnaryOperator<StateMachine> wrapper = machine -> machine;
    private BiPredicate<String, Message> isLost = (sender, message) -> false;
    private int stateRequests;

    @Override
    RaftNode start(String id, Version<?> version, int declared) {
        settings = builder -> further.apply(builder.snapshots(store(id)).transport(cluster.losing(id, message -> {
            stateRequests += message instanceof Message.RequestState ? 1 : 0;
            return isLost.test(id, message);
        })));
        return super.start(id, version, declared);
    }

    @Override
    <C> StateMachine machine(String id, Version<C> version) {
        return wrapper.apply(version.machine());
    }

    private MemorySnapshotStore store(String id) {
        return stores.computeIfAbsent(id, any -> new MemorySnapshotStore());
    }

    private void beginAlone() {
        ids = List.of("n1");
        begin(ONCE, "10");
    }

    private void crash(String id) {
        cluster.stop(id);
        store(id).deleteCheckpoint();
    }

    /** Stops all nodes, removes their checkpoints and newest snapshots, and starts a corrected build. */
    private void repairWith(Version<?> version, int declared) {
        ids.forEach(cluster::stop);
        for (String id : ids) {
            MemorySnapshotStore former = store(id);
            stores.remove(id);
            former.list().stream().skip(1).forEach(older -> {
                try (var copy = store(id).begin(older.metadata())) {
                    former.open(older).transferTo(copy.output());
                    copy.commit();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
        ids.forEach(id -> start(id, version, declared));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(10));
    }

    private void assertStopSavesNothing() {
        cluster.stop("n1");
        assertThat(store("n1").openCheckpoint()).isEmpty();
    }

    private void assertContradicted(RaftNode node) {
        cluster.await(() -> node.failure().isPresent());
        assertThat(node.failure().orElseThrow()).hasMessageContaining("acceptResultsBefore");
    }

    private byte[] checkpoint() throws IOException {
        return store("n1").openCheckpoint().orElseThrow().readAllBytes();
    }

    private void capturing(Capture capture) {
        wrapper = machine -> new ForwardingStateMachine(machine) {
            @Override
            public Capture capture() {
                return capture;
            }
        };
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "3, false", "3, true"})
    void newVersionStartsWhereTheOldOneStopped(int members, boolean hasSnapshot) {
        ids = IDS.subList(0, members);
        begin(ONCE, "10");
        if (hasSnapshot) {
            ids.forEach(id -> cluster.get(cluster.node(id).snapshot()));
        }
        propose("n1", ONCE, "5");

        roll(TWICE, 2);

        assertAllHave(15);
        assertThat(ids).allMatch(id -> store(id).openCheckpoint().isEmpty());
        restartAll(TWICE, 2);
        assertAllHave(15);
        assertThat(stateRequests).isZero();
    }

    @Test
    void rollingUpgradeUnderTrafficAsksForNoSnapshotAndTakesOneDespiteARemovedField() {
        begin(TIP, new WithTip.Deposit(10, 1));
        for (String id : List.of("n3", "n2")) {
            cluster.stop(id);
            propose("n1", TIP, new WithTip.Deposit(10, 1));
            start(id, REDUCED, 2);
            propose("n1", TIP, new WithTip.Deposit(10, 1));
        }
        restart("n1", REDUCED, 2);

        assertAllHave(50);
        assertThat(stateRequests).isZero();
        assertThat(ids).allMatch(id -> store(id).latest().isPresent());
    }

    @Test
    void standaloneNodeTakesItsSnapshotAfterAnUnusedFieldIsRemoved() {
        ids = List.of("n1");
        begin(TIP, new WithTip.Deposit(10, 1));

        roll(REDUCED, 2);

        assertThat(store("n1").latest()).isPresent();
    }

    @Test
    void removedCommandNeedsNoSourceInACluster() {
        begin(GIFT, new WithGift.GiftDeposit());

        restartAll(PLAIN, 2);

        assertAllHave(7);
    }

    @Test
    void standaloneVersionThatCannotDecodeACommandLeavesTheWayBack() {
        ids = List.of("n1");
        begin(GIFT, new WithGift.GiftDeposit());

        assertStopped(restart("n1", PLAIN, 2), "Gift");

        roll(GIFT, 1);
        assertAllHave(7);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void standaloneVersionSkipsTheDecodingOnlyBehindAWrapperWithItsOwnApply(boolean translates, boolean isNamed) {
        UnaryOperator<StateMachine> outer = machine ->
                isNamed ? StateMachines.of("bank", machine).and("other", translating(TIP.machine()), 1) : machine;
        wrapper = outer;
        beginAlone();
        Codec<String> signed = Codec.of(Bytes::utf8, bytes -> {
            if (!bytes.toUtf8().startsWith("+")) {
                throw new IllegalArgumentException("no sign");
            }
            return bytes.toUtf8();
        });
        wrapper = machine -> outer.apply(translates ? translating(machine) : new ForwardingStateMachine(machine) {});

        RaftNode node = restart("n1", new Version<>(Ledger.protocol(signed), Long::parseLong), 2);

        if (translates) {
            awaitVersion(2);
            assertAllHave(10);
        } else {
            assertThat(node.failure().orElseThrow()).hasMessageContaining("no sign");
        }
    }

    private static StateMachine translating(StateMachine machine) {
        return new ForwardingStateMachine(machine) {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                return super.apply(
                        context, context.applicationVersion() >= 2 ? command : Bytes.utf8("+" + command.toUtf8()));
            }
        };
    }

    @Test
    void sameVersionReplaysAndDeletesTheCheckpoint() {
        beginAlone();

        roll(ONCE, 1);

        assertAllHave(10);
        assertThat(store("n1").openCheckpoint()).isEmpty();
        assertThat(store("n1").latest()).isEmpty();
    }

    @Test
    void inactiveVersionFindsTheCheckpointAgainAndSavesNone() {
        begin(ONCE, "10");
        restart("n1", TWICE, 2);
        restart("n1", TWICE, 2);
        assertAllHave(10);

        cluster.get(cluster.node("n1").snapshot());
        propose("n1", ONCE, "0");
        assertStopSavesNothing();
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "no snapshots", "empty", "empty part", "failing", "slow"})
    void nothingIsSaved(String reason) {
        switch (reason) {
            case "off" -> further = builder -> builder.checkpointTimeout(Duration.ZERO);
            case "no snapshots" -> further = builder -> builder.snapshotPolicy(since -> false);
            case "failing" ->
                capturing(target -> {
                    throw new IOException("the disk is full");
                });
            case "slow" ->
                capturing(target -> {
                    cluster.pass(Duration.ofSeconds(16));
                    target.write(1);
                });
            default -> capturing(target -> {});
        }
        if (reason.equals("empty part")) {
            UnaryOperator<StateMachine> empty = wrapper;
            wrapper = machine -> StateMachines.of("bank", empty.apply(machine)).and("tips", TIP.machine(), 1);
        }
        beginAlone();

        assertStopSavesNothing();
    }

    @Test
    void stateMachineWithAnEmptyCaptureKeepsReplayingItsLog() {
        capturing(target -> {});
        begin(ONCE, "10");
        roll(ONCE, 2);

        roll(ONCE, 2);

        assertThat(stateRequests).isZero();
        assertAllHave(10);
    }

    @Test
    void failedNodeSavesNothing() {
        beginAlone();
        var _ = cluster.node("n1").propose(Bytes.utf8("no number"));
        cluster.await(() -> cluster.node("n1").failure().isPresent());

        assertStopSavesNothing();
    }

    @Test
    void nodeThatDiffersSavesNothing() {
        startAll(ONCE, 1);
        RaftNode node = restart("n1", TWICE, 1);
        propose("n2", ONCE, "10");
        cluster.await(() -> node.risks().stream().anyMatch(risk -> risk.kind() == Risk.Kind.REPLICAS_DIFFER));

        assertStopSavesNothing();
    }

    @Test
    void resultsThatVaryHarmlesslyDoNotPreventTheCheckpoint() {
        AtomicInteger started = new AtomicInteger();
        wrapper = machine -> new ForwardingStateMachine(machine) {
            private final Bytes ownResult = Bytes.utf8("process " + started.incrementAndGet());

            @Override
            public Bytes comparedPart(Bytes command, Bytes result) {
                return ownResult;
            }
        };
        startAll(ONCE, 1);
        for (int i = 1; i <= 4_000; i++) {
            cluster.get(cluster.leader().propose(Bytes.utf8("1")));
            if (i % 200 == 0) {
                cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
            }
        }

        ids.forEach(cluster::stop);

        assertThat(ids).allMatch(id -> store(id).openCheckpoint().isPresent());
        startAll(TWICE, 2);
        assertAllHave(4_000);
    }

    @Test
    void replayAfterTheCheckpointOfAnEvenEarlierVersionCanBeRepeated() throws IOException {
        beginAlone();
        cluster.stop("n1");
        byte[] ofFirstVersion = checkpoint();
        startAll(ONCE, 2);
        propose("n1", ONCE, "5");
        cluster.stop("n1");
        stores.clear(); // as if version 2 had crashed before the snapshot of its activation
        store("n1").saveCheckpoint(target -> target.write(ofFirstVersion));

        startAll(TWICE, 3);
        assertAllHave(20);

        repairWith(ONCE, 3);
        assertAllHave(15);
    }

    /** In the incarnation, the header, the state and the checksum. */
    @ParameterizedTest
    @ValueSource(ints = {0, 30, -5, -1})
    void corruptOrForeignCheckpointIsNotUsed(int position) throws IOException {
        beginAlone();
        cluster.stop("n1");
        byte[] changed = checkpoint();
        changed[Math.floorMod(position, changed.length)]++;
        store("n1").saveCheckpoint(target -> target.write(changed));

        RaftNode node = start("n1", TWICE, 2);

        assertContradicted(node);
        assertThat(store("n1").openCheckpoint()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void checkpointThatFailsToRestoreServesNoWrongReplayAndStaysForCorrectedCode(boolean hasSnapshot) {
        beginAlone();
        if (hasSnapshot) {
            cluster.get(cluster.node("n1").snapshot());
        }
        propose("n1", ONCE, "5");
        wrapper = machine -> new ForwardingStateMachine(machine) {
            @Override
            public void restore(InputStream source) throws IOException {
                super.restore(source);
                if (ONCE.protocol().result(query(Bytes.EMPTY)) == 15) {
                    throw new IOException("unknown format");
                }
            }
        };
        assertContradicted(restart("n1", TWICE, 2));

        wrapper = machine -> machine;
        roll(TWICE, 2);
        assertAllHave(15);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stopAfterAFailedSnapshotSavesACheckpointOnlyIfTheStoreHasDeletedTheOldOne(boolean isDeleted) {
        beginAlone();
        cluster.get(cluster.node("n1").snapshot());
        propose("n1", ONCE, "1");
        AtomicBoolean isFull = new AtomicBoolean(true);
        AtomicBoolean isCaptured = new AtomicBoolean();
        wrapper = machine -> new ForwardingStateMachine(machine) {
            @Override
            public Capture capture() {
                if (!isFull.get()) {
                    isCaptured.set(true);
                    return super.capture();
                }
                return target -> {
                    throw new IOException("the disk is full");
                };
            }
        };
        roll(TWICE, 2);
        propose("n1", TWICE, "5");
        assertThat(store("n1").openCheckpoint()).isPresent();
        if (isDeleted) {
            store("n1").deleteCheckpoint(); // as FileSnapshotStore does to make room for the snapshot
        }
        isFull.set(false);
        cluster.stop("n1");
        assertThat(store("n1").list()).hasSize(1);
        assertThat(isCaptured.get()).isEqualTo(isDeleted);

        startAll(TWICE, isDeleted ? 3 : 2);
        cluster.await(() -> cluster.node("n1").health().isReady());

        assertAllHave(21);
    }

    @Test
    void rebuildDeletesTheCheckpoint() {
        begin(ONCE, "10");
        RaftNode node = restart("n1", ONCE, 2);
        assertThat(store("n1").openCheckpoint()).isPresent();

        cluster.get(node.rebuildState(NodeId.of("n2")));

        assertThat(store("n1").openCheckpoint()).isEmpty();
    }

    @Test
    void recoveredClusterDoesNotUseTheCheckpointOfTheFormerOne() {
        begin(ONCE, "10");
        ids.forEach(cluster::stop);
        try (Survivor survivor = cluster.survivor("n1")) {
            survivor.beginNewCluster(VirtualCluster.endpoint("n1").address());
        }

        start("n1", ONCE, 2);

        assertThat(store("n1").openCheckpoint()).isEmpty();
    }

    @Test
    void commandsOlderThanTheActiveVersionComeFromAPeer() {
        further = builder -> builder.checkpointTimeout(Duration.ZERO);
        begin(ONCE, "10");
        roll(ONCE, 2);

        restart("n3", TWICE, 2);
        join(TWICE, 2);

        assertAllHave(10);
        assertThat(balance("n4")).isEqualTo(10);
        assertThat(cluster.node("n3").status().snapshotIndex())
                .isEqualTo(store("n3").latest().orElseThrow().index());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberThatJoinsDuringARolloutReplaysNoOldCommand(boolean isCompacted) {
        further = builder ->
                builder.config(RaftConfig.builder().trailingEntries(0).build());
        begin(ONCE, "10");
        if (isCompacted) {
            ids.forEach(id -> cluster.get(cluster.node(id).snapshot()));
        }
        propose("n1", ONCE, "5");

        join(TWICE, 2);

        assertThat(balance("n4")).isEqualTo(15);
    }

    @Test
    void newMemberFetchesAgainIfOldCommandsFollowItsFirstSnapshot() {
        RaftConfig shortBatches = RaftConfig.builder()
                .maxCommandBytes(100)
                .maxBatchBytes(100)
                .maxInFlightBytes(100)
                .build();
        // Without checkpoints, the members take no snapshot at the activation.
        further = builder ->
                builder.config(shortBatches).checkpointTimeout(Duration.ZERO).holdVersion(true);
        startAll(ONCE, 1);
        roll(ONCE, 2);
        for (int i = 0; i < 50; i++) {
            cluster.get(cluster.leader().propose(Bytes.utf8("1")));
        }
        cluster.pass(VirtualCluster.HEARTBEAT);
        ids.forEach(id -> cluster.get(cluster.node(id).snapshot()));
        long snapshotIndex = cluster.leader().status().snapshotIndex();
        propose("n1", ONCE, "5");
        cluster.get(cluster.leader().confirmVersion(2));
        // The new member receives only half of the log until it has asked for a snapshot, so the stored one suffices.
        List<Long> requested = new ArrayList<>();
        isLost = (sender, message) -> {
            if (message instanceof Message.RequestState request && request.minIndex() > 0) {
                requested.add(request.minIndex());
            }
            return sender.equals("n4")
                    && requested.isEmpty()
                    && message instanceof Message.AppendEntriesResponse
                    && cluster.node("n4").status().commitIndex() > snapshotIndex / 2;
        };

        join(TWICE, 2);

        assertThat(requested).first().matches(index -> index <= snapshotIndex);
        assertThat(balance("n4")).isEqualTo(55);
    }

    @Test
    void newMemberWaitsForTheSnapshotWhileItsLogCatchesUpSlowly() {
        further = builder -> builder.config(RaftConfig.builder()
                .maxCommandBytes(100)
                .maxBatchBytes(100)
                .maxInFlightBytes(100)
                .build());
        startAll(ONCE, 1);
        for (int i = 0; i < 600; i++) {
            cluster.get(cluster.leader().propose(Bytes.utf8("1")));
        }
        roll(TWICE, 2);
        AtomicInteger responsesLeft = new AtomicInteger();
        isLost = (sender, message) -> sender.equals("n4")
                && message instanceof Message.AppendEntriesResponse
                && responsesLeft.decrementAndGet() < 0;

        RaftNode joining = start("n4", TWICE, 2);
        for (int i = 0; i < 25; i++) {
            responsesLeft.set(5);
            cluster.pass(Duration.ofSeconds(1));
        }
        assertThat(joining.status().commitIndex()).isBetween(10L, 599L);
        isLost = (sender, message) -> false;

        cluster.await(() -> joining.health().isReady());
        assertThat(balance("n4")).isEqualTo(600);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "3, false", "3, true"})
    void replayWithoutASourceCanBeRepeatedEvenIfASnapshotWasOverdue(int members, boolean isOverdue) {
        ids = IDS.subList(0, members);
        RaftConfig config = RaftConfig.builder().trailingEntries(0).build();
        further = builder -> builder.config(config);
        var twice = new Version<>(Plain.class, each -> 2 * ((Plain.Deposit) each).amount());
        begin(PLAIN, new Plain.Deposit(10));
        ids.forEach(id -> cluster.get(cluster.node(id).snapshot()));
        for (int i = 0; i < 30; i++) {
            propose("n1", PLAIN, new Plain.Deposit(1));
        }
        ids.forEach(this::crash);
        further =
                builder -> builder.config(config).snapshotPolicy(since -> since.entries() >= (isOverdue ? 30 : 1_000));

        startAll(twice, 2);
        assertAllHave(70);
        restartAll(twice, 2);
        assertAllHave(70);
        assertThat(ids)
                .map(id -> cluster.node(id).status())
                .allMatch(status -> status.snapshotIndex() >= status.configurationIndex());

        repairWith(PLAIN, 2);
        assertAllHave(40);
    }

    @Test
    void snapshotAfterThatOfTheActivationCompactsTheReplayedLog() {
        further = builder ->
                builder.config(RaftConfig.builder().trailingEntries(0).build());
        beginAlone();
        crash("n1");
        startAll(ONCE, 2);
        propose("n1", ONCE, "5");
        RaftNode node = cluster.node("n1");
        assertThat(node.status().snapshotIndex()).isPositive();
        assertThat(node.status().firstIndex()).isOne();

        long index = cluster.get(node.snapshot()).index();

        cluster.await(() -> node.status().firstIndex() == index + 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void upgradeRestoresOnceAndAppliesNoCommand(int members) {
        ids = IDS.subList(0, members);
        begin(PLAIN, new Plain.Deposit(10));
        cluster.get(cluster.node("n1").snapshot());
        propose("n1", PLAIN, new Plain.Deposit(5));
        List<String> calls = new ArrayList<>();
        wrapper = machine -> new ForwardingStateMachine(machine) {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                calls.add("apply");
                return super.apply(context, command);
            }

            @Override
            public void restore(InputStream source) throws IOException {
                calls.add("restore");
                super.restore(source);
            }
        };

        restart("n1", PLAIN, 2);

        assertAllHave(15);
        assertThat(calls).containsExactly("restore");
    }

    @Test
    void snapshotOfTheActivationIsRetriedAfterAFailedCapture() {
        ids = List.of("n1");
        begin(PLAIN, new Plain.Deposit(10));
        crash("n1");
        AtomicBoolean fails = new AtomicBoolean(true);
        capturing(target -> {
            if (fails.get()) {
                throw new IOException("no room for a temporary file");
            }
            target.write(1);
        });
        startAll(PLAIN, 2);
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);

        fails.set(false);

        cluster.await(() -> store("n1").latest().isPresent());
    }

    @Test
    void untypedStateMachineWithoutCheckpointsTakesNoSnapshotAtTheActivation() {
        further = builder -> builder.checkpointTimeout(Duration.ZERO);
        beginAlone();

        roll(ONCE, 2);

        awaitVersion(2);
        assertThat(store("n1").latest()).isEmpty();
    }
}
