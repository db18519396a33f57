package io.raftkit.system.stores;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.StorageException;
import io.raftkit.fixtures.BareSnapshotStore;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Risk;
import io.raftkit.model.Snapshot;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.LogStore;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.storage.mapdb.MapDbOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What nodes and hosts do with a state that they know to be wrong or disputed, on real files and in virtual time. */
@Tag("full")
class DisputedStateTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final RaftConfig SHORT_LOG =
            RaftConfig.builder().trailingEntries(0).build();

    enum Setup {
        NODE,
        HOST,
        NODE_WITH_CUSTOM_SNAPSHOTS,
        HOST_WITH_CUSTOM_SNAPSHOTS,
        NODE_WITH_CUSTOM_STORES,
        HOST_WITH_CUSTOM_STORES;

        boolean has(String part) {
            return name().contains(part);
        }
    }

    /** Has only the required methods, unless it {@link #keepsNotes}, and does not verify what it reads. */
    private static final class CustomSnapshots extends BareSnapshotStore {
        boolean isCorrupt;
        boolean keepsNotes;
        boolean failsToSaveNotes;
        private Bytes note = Bytes.EMPTY;

        @Override
        public InputStream open(Snapshot snapshot) throws IOException {
            byte[] state = super.open(snapshot).readAllBytes();
            if (isCorrupt) {
                state[state.length - 1] ^= 1;
            }
            return new ByteArrayInputStream(state);
        }

        @Override
        public Bytes note() {
            return note;
        }

        @Override
        public void saveNote(Bytes next) throws IOException {
            if (failsToSaveNotes) {
                throw new IOException("no space for the note");
            }
            note = keepsNotes ? next : note;
        }
    }

    /** Counts as a state on disk, but does not outlast a restart. */
    private static final class DurableText extends Text implements DurableStateMachine {
        private Bytes position = Bytes.EMPTY;

        @Override
        public Bytes position() {
            return position;
        }

        @Override
        public Commit commit(Bytes next) {
            position = next;
            return Commit.DONE;
        }
    }

    private final VirtualHosts world = new VirtualHosts();
    private final Map<String, RaftNode> nodes = new TreeMap<>();
    private final Map<String, Runnable> stops = new TreeMap<>();
    private final Map<String, Text> states = new HashMap<>();
    private final Map<String, CustomSnapshots> snapshots = new HashMap<>();
    private final Map<String, MemoryLogStore> logs = new HashMap<>();
    private final SplittableRandom random = new SplittableRandom(1);

    private Setup setup = Setup.NODE;
    private boolean isOnDisk;

    /** How many bytes of a snapshot a state machine reads before it closes the stream. */
    private int restoredBytes = Integer.MAX_VALUE;

    @TempDir
    Path root;

    @AfterEach
    void close() {
        List.copyOf(stops.keySet()).forEach(this::stop);
    }

    @ParameterizedTest
    @EnumSource(names = {"NODE", "HOST"})
    void anOutvotedReplicaRefusesLinearizableReads(Setup kind) throws IOException {
        begin(kind);
        spoil("n3");

        assertThatThrownBy(() -> read("n3")).hasCauseInstanceOf(NotLeaderException.class);
        assertThat(read("n2")).isEqualTo("ab");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = ".*_SNAPSHOTS|HOST_WITH_CUSTOM_STORES")
    void aVerdictOutlastsARestartOfAllThoughTheStoreKeepsNoNote(Setup kind) throws IOException {
        begin(kind);
        spoil("n3");
        world.result(node("n3").snapshot());

        IDS.forEach(this::stop);
        start("n3");

        assertThat(node("n3").isOutvoted()).isTrue();
        start("n1");
        start("n2");
        pass(20);
        world.result(node("n3").rebuildState());
        stop("n3");
        start("n3");
        assertThat(node("n3").isOutvoted()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = "NODE_WITH_CUSTOM_STORES")
    void otherMembersRemindAReplicaThatCanStoreNoMarker(Setup kind) throws IOException {
        begin(kind);
        spoil("n3");
        world.result(node("n3").snapshot());

        stop("n3");
        start("n3");
        pass(10);

        assertThat(node("n3").isOutvoted()).isTrue();
        world.result(node("n3").rebuildState());
        stop("n3");
        start("n3");
        pass(10);
        assertThat(IDS).allMatch(id -> alarms(id).isEmpty());
    }

    @ParameterizedTest
    @EnumSource(names = {"NODE", "HOST"})
    void acceptingAllMembersEndsNoReportOfAProvenDifference(Setup kind) throws IOException {
        begin(kind);
        spoil("n3");

        acceptAllTwice();
        assertThat(alarms("n3")).anyMatch(risk -> risk.kind() == Risk.Kind.REPLICAS_DIFFER);

        world.result(node("n3").snapshot());
        stop("n3");
        start("n3");
        acceptAllTwice();
        assertThat(alarms("n3")).anyMatch(risk -> risk.kind() == Risk.Kind.REPLICAS_DIFFER);

        world.result(node("n3").rebuildState(NodeId.of("n1")));
        pass(10);
        assertThat(alarms("n3")).noneMatch(risk -> risk.kind() == Risk.Kind.REPLICAS_DIFFER);
    }

    @ParameterizedTest
    @EnumSource(names = {"NODE", "HOST"})
    void theReportOfAProvenDifferenceEndsWhenNoOtherMemberIsLeft(Setup kind) throws IOException {
        begin(kind);
        spoil("n3");
        acceptAllTwice();

        for (String other : List.of("n1", "n2")) {
            world.result(node("n3").administration().changeMembers(now -> now.without(NodeId.of(other))));
            pass(10);
        }
        world.result(node("n3").acceptState());
        pass(10);

        assertThat(alarms("n3")).noneMatch(risk -> risk.kind() == Risk.Kind.REPLICAS_DIFFER);
    }

    private void acceptAllTwice() {
        for (int round = 0; round < 2; round++) {
            IDS.forEach(id -> world.result(node(id).acceptState()));
        }
        pass(60);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = ".*_STORES")
    void aDisputedStateIsSavedBeforeTheLeadersSnapshotAndReportedUntilItIsDeleted(Setup kind) throws IOException {
        begin(kind);
        spoil("n1", "n2");
        world.result(node("n3").acceptState());

        leaveBehind("n3");

        assertThat(state("n3").text()).startsWith("wrong");
        Path copy = copies("n3").get(0);
        assertThat(contentOf(copy)).endsWith("ab");
        stop("n3");
        start("n3");
        assertThat(alarms("n3")).anyMatch(risk -> risk.description().contains(copy.toString()));
        Files.delete(copy);
        pass(10);
        assertThat(alarms("n3")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = ".*_STORES")
    void rebuildsKeepTheFirstAndTheLatestState(Setup kind) throws IOException {
        begin(kind);
        for (String text : List.of("first", "second", "third")) {
            state("n3").restore(Bytes.utf8(text).asInputStream());
            world.result(node("n3").rebuildState(NodeId.of("n1")));
        }

        assertThat(state("n3").text()).isEqualTo("a");
        assertThat(copies("n3")).hasSize(2);
        assertThat(contentOf(copies("n3").get(0))).endsWith("first");
        assertThat(contentOf(copies("n3").get(1))).endsWith("third");
    }

    @ParameterizedTest
    @EnumSource(names = {"NODE", "HOST"})
    void theNewestIntactSnapshotIsSavedBeforeACorruptStateIsFetchedAgain(Setup kind) throws IOException {
        begin(kind);
        spoil("n1", "n2");
        world.result(node("n3").snapshot());
        for (int i = 0; i < 4; i++) { // several segments, so that the log no longer reaches the older snapshot
            write("c".repeat(100_000));
        }
        world.result(node("n3").snapshot());
        pass(5);
        stop("n3");
        Path newest = SnapshotArchive.newest(snapshotsOf("n3")).orElseThrow();
        byte[] bytes = Files.readAllBytes(newest);
        bytes[new String(bytes, ISO_8859_1).indexOf("cccccccc")] ^= 1;
        Files.write(newest, bytes);

        start("n3");
        pass(60);

        assertThat(state("n3").text()).startsWith("wrong");
        assertThat(contentOf(copies("n3").get(0))).endsWith("ab");
    }

    @ParameterizedTest
    @EnumSource(names = {"NODE", "HOST"})
    void aStateOnDiskIsSavedToo(Setup kind) throws IOException {
        isOnDisk = true;
        begin(kind);
        state("n3").restore(Bytes.utf8("other").asInputStream());
        write("b");
        world.await("a report", () -> !alarms("n3").isEmpty());

        world.result(node("n3").rebuildState(NodeId.of("n1")));

        assertThat(state("n3").text()).isEqualTo("ab");
        assertThat(contentOf(copies("n3").get(0))).endsWith("otherb");
    }

    @ParameterizedTest
    @EnumSource(names = {"NODE", "HOST"})
    void anOrdinarySnapshotLeavesNoCopy(Setup kind) throws IOException {
        begin(kind);

        leaveBehind("n3");

        assertThat(state("n3").text()).isEqualTo(state("n1").text());
        assertThat(copies("n3")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = ".*_STORES")
    void withoutADirectoryForTheCopyOnlyARebuildReplacesTheState(Setup kind) throws IOException {
        begin(kind);
        spoil("n1", "n2");

        leaveBehind("n3");

        assertThat(state("n3").text()).isEqualTo("ab");
        assertThat(copies("n3")).isEmpty();
        assertThat(alarms("n3")).anyMatch(risk -> risk.description().contains("member rebuild n3 --from ID"));
        world.result(node("n3").rebuildState(NodeId.of("n1")));
        pass(10);
        assertThat(state("n3").text()).isEqualTo(state("n1").text());
        assertThat(alarms("n3")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"NODE", "HOST"})
    void aRebuildThatCannotSaveTheStateFailsOnce(Setup kind) throws IOException {
        begin(kind);
        spoil("n3");
        Files.createDirectories(snapshotsOf("n3").resolve("disputed-1.backup.new/obstacle"));

        assertThatThrownBy(() -> world.result(node("n3").rebuildState()))
                .hasCauseInstanceOf(StorageException.class)
                .hasMessageContaining("without a copy");
        assertThat(state("n3").text()).isEqualTo("wrongb");

        world.result(node("n3").rebuildState());
        assertThat(state("n3").text()).isEqualTo("ab");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = ".*_SNAPSHOTS")
    void aCorruptSnapshotStopsTheReplicaEvenIfTheStateMachineLeavesItsEndUnread(Setup kind) throws IOException {
        begin(kind);
        write("x".repeat(50_000));
        world.result(node("n3").snapshot());
        stop("n3");
        custom("n3").isCorrupt = true;
        restoredBytes = 1;

        start("n3");
        pass(10);

        assertThat(node("n3").failure().orElseThrow()).hasMessageContaining("its checksum is wrong");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = ".*_SNAPSHOTS")
    void noSnapshotIsStoredWithoutItsMarker(Setup kind) throws IOException {
        IDS.forEach(id -> custom(id).keepsNotes = true);
        begin(kind);
        custom("n3").failsToSaveNotes = true;
        leaveBehind("n3");
        assertThat(custom("n3").latest()).as("the copy of another member's").isEmpty();
        custom("n3").failsToSaveNotes = false;
        pass(20);
        assertThat(state("n3").text()).isEqualTo(state("n1").text());

        custom("n3").failsToSaveNotes = true;
        for (int i = 0; i < 256; i++) { // n3 has no checksums of the run that it has skipped
            world.result(node("n1").propose(Bytes.EMPTY));
        }
        spoil("n3");
        assertThatThrownBy(() -> world.result(node("n3").snapshot())).hasStackTraceContaining("divergence marker");
        custom("n3").failsToSaveNotes = false;
        world.result(node("n3").snapshot());
        assertThat(custom("n3").note().toUtf8()).startsWith("outvoted");
    }

    private void begin(Setup kind) {
        setup = kind;
        IDS.forEach(this::start);
        pass(10);
        nodes.values().stream()
                .filter(node -> node.status().isLeader())
                .toList()
                .forEach(node -> world.result(node.administration().transferLeadership(NodeId.of("n1"))));
        pass(5);
        write("a");
    }

    private Text onHeap() {
        return new Text() {
            @Override
            public void restore(InputStream source) {
                try (source) {
                    replace(new String(source.readNBytes(restoredBytes), UTF_8));
                } catch (IOException e) {
                    replace("ignored"); // a careless state machine must not get corrupt data served
                }
            }
        };
    }

    private void start(String id) {
        states.put(id, isOnDisk ? new DurableText() : onHeap());
        world.network.connect(NodeId.of(id));
        nodes.put(id, setup.has("HOST") ? startHost(id) : startNode(id));
    }

    private RaftNode startNode(String id) {
        Path directory = root.resolve(id);
        MapDbOptions small = MapDbOptions.defaults().withSegmentBytes(1 << 17);
        RaftNode node = RaftNode.builder()
                .id(NodeId.of(id))
                .members(VirtualHosts.endpoints("n1", "n2", "n3"))
                .autoInit()
                .stateMachine(state(id))
                .config(SHORT_LOG)
                .log(setup.has("STORES") ? customLog(id) : MapDbLogStore.open(directory.resolve("log"), small))
                .snapshots(setup.has("CUSTOM") ? custom(id) : FileSnapshotStore.open(directory.resolve("snapshots")))
                .transport(world.network.transport(NodeId.of(id)))
                .loops(world.loop)
                .random(random.split())
                .build()
                .start();
        stops.put(id, node::close);
        return node;
    }

    private RaftNode startHost(String id) {
        RaftHost host = RaftHost.builder()
                .id(NodeId.of(id))
                .address(VirtualHosts.endpoint(id).address())
                .directory(root.resolve(id))
                .config(SHORT_LOG)
                .transport(world.network.transport(NodeId.of(id)))
                .loops(world.loop)
                .random(random.split())
                .groups(group -> {
                    group.stateMachine(state(id));
                    if (setup.has("CUSTOM")) {
                        group.snapshots(custom(id));
                    }
                    if (setup.has("STORES")) {
                        group.log(customLog(id));
                    }
                })
                .start();
        stops.put(id, host::close);
        return host.node(GroupId.of("a"))
                .orElseGet(() -> host.group("a")
                        .members(VirtualHosts.endpoints("n1", "n2", "n3"))
                        .start());
    }

    private void stop(String id) {
        world.network.disconnect(NodeId.of(id));
        nodes.remove(id);
        Objects.requireNonNull(stops.remove(id)).run();
    }

    /** Gives these members the same wrong state, which the next command shows. */
    private void spoil(String... ids) throws IOException {
        for (String id : ids) {
            state(id).restore(Bytes.utf8("wrong").asInputStream());
        }
        write("b");
        world.await("a verdict", node("n3")::isOutvoted);
    }

    /** Cuts a member off until it needs the leader's snapshot. */
    private void leaveBehind(String id) {
        world.network.disconnect(NodeId.of(id));
        for (int i = 0; i < 3; i++) {
            write("c");
            IDS.stream()
                    .filter(other -> !other.equals(id))
                    .forEach(other -> world.result(node(other).snapshot()));
        }
        pass(5);
        world.network.connect(NodeId.of(id));
        pass(20);
    }

    private void write(String text) {
        world.result(node("n1").propose(Bytes.utf8(text)));
        pass(5);
    }

    private String read(String id) {
        return world.result(node(id).query(Bytes.EMPTY)).toUtf8();
    }

    private void pass(int seconds) {
        world.loop.pass(Duration.ofSeconds(seconds));
    }

    private List<Risk> alarms(String id) {
        return node(id).risks().stream().filter(risk -> risk.kind().isAlarm()).toList();
    }

    private Path snapshotsOf(String id) throws IOException {
        return find(id, "snapshots").get(0);
    }

    private List<Path> copies(String id) throws IOException {
        return find(id, "disputed-..backup");
    }

    private List<Path> find(String id, String name) throws IOException {
        try (Stream<Path> files = Files.walk(Files.createDirectories(root.resolve(id)))) {
            return files.filter(file -> String.valueOf(file.getFileName()).matches(name))
                    .sorted()
                    .toList();
        }
    }

    /** Reads a file as {@code raftkit restore} does. */
    private static String contentOf(Path backup) throws IOException {
        try (InputStream state = SnapshotArchive.open(backup)) {
            return new String(state.readAllBytes(), UTF_8);
        }
    }

    private RaftNode node(String id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    private Text state(String id) {
        return Objects.requireNonNull(states.get(id));
    }

    private CustomSnapshots custom(String id) {
        return snapshots.computeIfAbsent(id, any -> new CustomSnapshots());
    }

    /** A durable log without files. */
    private LogStore customLog(String id) {
        MemoryLogStore log = logs.computeIfAbsent(id, any -> new MemoryLogStore());
        return (LogStore) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LogStore.class},
                (proxy, method, arguments) ->
                        method.getName().equals("isDurable") ? true : method.invoke(log, arguments));
    }
}
