package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.damage.FileTree;
import io.raftkit.damage.InitFile;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeHealth.Cause;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A new cluster on durable logs and several machines waits for one init. In virtual time, without sockets. */
class InitTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final MapDbOptions SMALL = MapDbOptions.defaults().withSegmentBytes(64 << 10);

    @TempDir
    private Path root;

    private final VirtualLoop loop = new VirtualLoop();
    private final MemoryNetwork network = new MemoryNetwork(loop);
    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<String, RaftNode> nodes = new TreeMap<>();
    private String[] members = {"n1=n1:7000", "n2=n2:7000", "n3=n3:7000"};
    private String logName = "log";

    @AfterEach
    void stopAll() {
        nodes.values().forEach(RaftNode::close);
        nodes.clear();
    }

    private RaftNode start(String id, UnaryOperator<RaftNodeBuilder> settings) {
        RaftNodeBuilder builder = RaftNode.builder()
                .id(NodeId.of(id))
                .members(members)
                .stateMachine(new Text())
                .log(MapDbLogStore.open(root.resolve(id).resolve(logName), SMALL))
                .transport(network.transport(NodeId.of(id)))
                .loops(loop)
                .random(random.split());
        nodes.put(id, settings.apply(builder).build().start());
        return node(id);
    }

    private void startAll(UnaryOperator<RaftNodeBuilder> settings) {
        IDS.forEach(id -> start(id, settings));
        pass();
    }

    private void startAll() {
        startAll(node -> node);
    }

    private RaftNode node(String id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    private void pass() {
        loop.pass(Duration.ofSeconds(20));
    }

    private String answer(CompletableFuture<Bytes> request) {
        pass();
        return request.getNow(Bytes.EMPTY).toUtf8();
    }

    private boolean allServe() {
        pass();
        return nodes.values().stream().allMatch(node -> node.health().isReady());
    }

    @Test
    void membersWithoutTheirVolumesServeNothingAndContinueWithThem() throws IOException {
        startAll();
        assertThat(node("n2").init()).isTrue();
        assertThat(allServe()).isTrue();
        answer(node("n1").propose(Bytes.utf8("a")));
        stopAll();
        for (String id : IDS) {
            Files.move(root.resolve(id), root.resolve(id + ".volume"));
        }

        startAll();

        assertThat(nodes.values()).allSatisfy(node -> {
            assertThat(node.status().lastIndex()).isZero();
            assertThat(node.awaitsInit()).isTrue();
            assertThat(node.health().cause()).isEqualTo(Cause.NOT_A_MEMBER);
            assertThat(node.health().reason())
                    .contains(
                            "mounted",
                            "raftkit init --data ",
                            root.resolve(node.id().value()).toString());
        });
        assertThatThrownBy(() -> answer(node("n1").propose(Bytes.utf8("b")))).hasMessageContaining("raftkit init");
        stopAll();
        for (String id : IDS) {
            FileTree.delete(root.resolve(id));
            Files.move(root.resolve(id + ".volume"), root.resolve(id));
        }
        startAll();
        assertThat(answer(node("n3").query(Bytes.EMPTY))).isEqualTo("a");
    }

    @Test
    void anInitMayPrecedeTheOtherMembersAndASecondOneChangesNothing() {
        RaftNode first = start("n1", node -> node);
        pass();
        assertThat(first.awaitsInit()).as("the others may have data").isFalse();
        assertThat(first.init()).isTrue();
        assertThat(first.init()).isFalse();
        start("n2", node -> node);
        start("n3", node -> node);

        assertThat(allServe()).isTrue();
        assertThat(nodes.values()).noneMatch(RaftNode::init).noneMatch(RaftNode::awaitsInit);
    }

    @ParameterizedTest
    @CsvSource({"true, log", "false, log", "true, raft", "false, raft"})
    void theFileCountsWhetherTheNodeRunsOrNotAndOnlyOnce(boolean runs, String name) throws IOException {
        logName = name;
        InitFile file = InitFile.forLogIn(root.resolve("n3").resolve(name));
        if (runs) {
            startAll();
            file.create();
        } else {
            Files.createDirectories(file.directory());
            file.create();
            startAll();
        }

        assertThat(allServe()).isTrue();
        assertThat(file.path()).doesNotExist();
    }

    @Test
    void aMemberThatHasLostItsDiskNeedsNoInitAndIgnoresOne() throws IOException {
        startAll(RaftNodeBuilder::autoInit);
        node("n3").close();
        FileTree.delete(root.resolve("n3"));
        RaftNode empty = start("n3", node -> node);
        pass();

        assertThat(empty.health().cause()).isEqualTo(Cause.LOST_DATA);
        assertThat(empty.init()).isFalse();
        loop.pass(Duration.ofMinutes(1));
        assertThat(allServe()).isTrue();
    }

    @Test
    void neverBootstrapOverridesAutoInitAndRefusesAnInit() {
        startAll(node -> node.neverBootstrap().autoInit());

        assertThatThrownBy(node("n1")::init)
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("neverBootstrap");
        assertThat(nodes.values()).allMatch(node -> node.status().lastIndex() == 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory:3", ":7003", "localhost:7003", "LOCALHOST:7003", "127.0.0.3:7003", "[::1]:7003"})
    void aClusterOnLoopbackBeginsByItself(String third) {
        members = new String[] {"n1=:7001", "n2=127.0.0.1:7002", "n3=" + third};
        startAll();

        assertThat(allServe()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"n3", "memory.test:3", "localhost.test:7003", "127.0.0.1.test:7003", "127.0.0.256:1", "[::11]:1"
            })
    void anAddressThatCannotBeJudgedCountsAsAnotherMachine(String third) {
        members = new String[] {"n1=:7001", "n2=127.0.0.1:7002", "n3=" + third};
        startAll();

        assertThat(nodes.values()).allMatch(RaftNode::awaitsInit);
    }

    @Test
    void logsInMemoryAndSingleNodesOnLoopbackNeedNoInit() {
        startAll(node -> node.log(new MemoryLogStore()));
        start("n4", node -> node.members("n4=localhost:7000"));

        assertThat(allServe()).isTrue();
    }

    @Test
    void aGroupOnHostsBeginsWhenItIsCreatedAndNotWithoutTheVolumes() throws IOException {
        List<RaftHost> hosts = IDS.stream().map(this::host).toList();
        hosts.forEach(host ->
                nodes.put(host.id().value(), host.group("a").members(members).start()));
        assertThat(allServe()).isTrue();
        nodes.clear();
        hosts.forEach(RaftHost::close);
        for (String id : IDS) {
            FileTree.delete(root.resolve(id));
        }

        List<RaftHost> empty = IDS.stream().map(this::host).toList();
        pass();

        assertThat(empty).allMatch(host -> host.node(GroupId.of("a")).isEmpty());
        empty.forEach(RaftHost::close);
    }

    private RaftHost host(String id) {
        return RaftHost.builder()
                .id(NodeId.of(id))
                .address(id + ":7000")
                .directory(root.resolve(id))
                .log(MapDbSharedLog.open(root.resolve(id).resolve("log"), SMALL))
                .snapshots((group, replica) -> new MemorySnapshotStore())
                .transport(network.transport(NodeId.of(id)))
                .loops(loop)
                .random(random.split())
                .groups(group -> group.stateMachine(new Text()))
                .start();
    }

    @Test
    void aSingleFirstMemberOutsideLoopbackWaitsToo() {
        members = new String[] {"n1=n1:7000"};
        start("n1", node -> node);
        assertThat(allServe()).isFalse();

        assertThat(node("n1").init()).isTrue();

        assertThat(allServe()).isTrue();
    }
}
