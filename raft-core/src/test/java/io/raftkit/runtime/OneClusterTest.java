package io.raftkit.runtime;

import static io.raftkit.fixtures.VirtualCluster.endpoint;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.consensus.Message;
import io.raftkit.error.UnreachableException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeHealth.Cause;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Snapshot;
import io.raftkit.recovery.Restore;
import io.raftkit.recovery.Survivor;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.SnapshotStream;
import io.raftkit.spi.Transport;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lost disks and restores give one cluster, or the nodes say why not. */
class OneClusterTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final List<Endpoint> ALL =
            IDS.stream().map(VirtualCluster::endpoint).toList();
    private static final Duration A_WHILE = Duration.ofSeconds(15);

    private final VirtualCluster cluster = new VirtualCluster();

    private record Backup(Snapshot snapshot, Bytes state) {
        static Backup of(String text) throws IOException {
            try (VirtualCluster former = VirtualCluster.of("old")) {
                former.get(former.leader().propose(Bytes.utf8(text)));
                return of(former);
            }
        }

        static Backup of(VirtualCluster source) throws IOException {
            try (SnapshotStream saved =
                    source.get(source.leader().administration().backup())) {
                return new Backup(saved.snapshot(), Bytes.wrap(saved.state().readAllBytes()));
            }
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** A transport that has a redial time, like one with connections. */
    private Transport dialling(String id) {
        Transport transport = cluster.network.transport(NodeId.of(id));
        return proxy((proxy, method, arguments) -> method.getName().equals("redialTime")
                ? Optional.of(Duration.ofSeconds(2))
                : method.invoke(transport, arguments));
    }

    /** Its node agrees to a cluster, but does not learn that the others do. */
    private Transport hearingNoProposals(String id) {
        Transport transport = cluster.network.transport(NodeId.of(id));
        return proxy((proxy, method, arguments) -> {
            if (method.getName().equals("start") && arguments[1] instanceof Transport.Receiver node) {
                arguments[1] = (Transport.Receiver) (from, envelope) -> {
                    if (envelope.message() instanceof Message.Introduce full) {
                        Message bare = new Message.Introduce(
                                full.incarnation(), ClusterId.NONE, full.nonce(), 0, List.of(), Levels.NONE);
                        node.receive(from, new Envelope(envelope.group(), ClusterId.NONE, bare));
                    }
                };
            }
            return method.invoke(transport, arguments);
        });
    }

    private static Transport proxy(InvocationHandler handler) {
        return (Transport)
                Proxy.newProxyInstance(Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, handler);
    }

    private RaftNode start(String id, List<Endpoint> members) {
        return cluster.start(id, node -> node.members(members).transport(dialling(id)));
    }

    private RaftNode restore(String id, Backup backup, List<Endpoint> members) throws IOException {
        cluster.restore(
                Restore.among(GroupId.DEFAULT, NodeId.of(id), members),
                new SnapshotStream(backup.snapshot(), backup.state().asInputStream()));
        return cluster.start(id, node -> node.members(ALL).neverBootstrap().transport(dialling(id)));
    }

    private void restoreAll(Backup backup) throws IOException {
        for (String id : IDS) {
            restore(id, backup, ALL);
        }
    }

    private void write(String text) {
        cluster.pass(A_WHILE);
        cluster.get(cluster.leader().propose(Bytes.utf8(text)));
    }

    private String textAt(String id) {
        cluster.pass(A_WHILE);
        return cluster.text(cluster.node(id).query(Bytes.EMPTY));
    }

    private void growFromN1AndLoseItsDisk() {
        start("n1", List.of(endpoint("n1")));
        List.of("n2", "n3").forEach(id -> cluster.start(id, node -> node.join(endpoint(id), endpoint("n1"))));
        write("a");
        cluster.stop("n1");
        cluster.wipe("n1");
    }

    private void returnsWith(RaftNode node, String text) {
        cluster.pass(A_WHILE);
        assertThat(node.health().cause()).isEqualTo(Cause.LOST_DATA);
        cluster.pass(Duration.ofMinutes(1));
        assertThat(textAt(node.id().value())).isEqualTo(text);
    }

    @Test
    void aLoneNewcomerHearsItsFormerClusterAndReturnsToIt() {
        growFromN1AndLoseItsDisk();
        cluster.cut("n1", Duration.ofSeconds(2));

        returnsWith(start("n1", List.of(endpoint("n1"))), "a");
    }

    @Test
    void aLoneNewcomerInMemoryBeginsAtOnce() {
        RaftNode node = cluster.start("n1", builder -> builder.members(List.of(endpoint("n1"))));
        cluster.pass(Duration.ofMillis(1));

        assertThat(node.status().lastIndex()).isPositive();
    }

    @Test
    void neverBootstrapOutlastsAPartition() {
        growFromN1AndLoseItsDisk();
        cluster.cut("n1", A_WHILE.plusSeconds(1));
        RaftNode node = cluster.start(
                "n1", builder -> builder.members(List.of(endpoint("n1"))).neverBootstrap());
        cluster.pass(A_WHILE);

        assertThat(node.health().reason()).contains("neverBootstrap");
        returnsWith(node, "a");
    }

    @Test
    void oneNodeWithNeverBootstrapKeepsEmptyMembersFromBeginning() {
        cluster.start("n1", node -> node.members(ALL).neverBootstrap());
        start("n2", ALL);
        start("n3", ALL);
        cluster.pass(A_WHILE);

        assertThat(IDS).allMatch(id -> cluster.node(id).status().lastIndex() == 0);
    }

    @Test
    void aClusterThatBeganInAPartitionIsARiskUntilItIsGoneAndStopsNoNode() {
        growFromN1AndLoseItsDisk();
        cluster.cut("n1", A_WHILE);
        RaftNode stranger = start("n1", List.of(endpoint("n1")));
        cluster.pass(A_WHILE);

        assertThat(textAt("n2")).isEqualTo("a");
        assertThat(List.of(stranger, cluster.leader())).allSatisfy(OneClusterTest::servesAndNamesAnotherCluster);
        List.of("n2", "n3").forEach(cluster::stop);
        cluster.pass(Duration.ofSeconds(31));
        assertThat(stranger.risks()).isEmpty();
        assertThat(stranger.health().reason()).isEmpty();
    }

    private static void servesAndNamesAnotherCluster(RaftNode node) {
        assertThat(node.risks()).extracting(Risk::kind).contains(Risk.Kind.OTHER_CLUSTER);
        assertThat(node.health().reason()).contains("has met another cluster");
        assertThat(node.health().isReady()).isTrue();
    }

    private void refusesClients(String id, String reason) {
        RaftNode node = cluster.node(id);
        assertThat(node.health().isReady()).isFalse();
        assertThat(node.health().reason()).contains(reason);
        assertThat(List.of(node.propose(Bytes.utf8("?")), node.query(Bytes.EMPTY), node.readIndex()))
                .allSatisfy(request ->
                        assertThatThrownBy(() -> cluster.get(request)).hasMessageContaining(reason));
    }

    @Test
    void serversThatWereEachRestoredAloneStopServingUntilOneIsJoined() throws IOException {
        Backup backup = Backup.of("a");
        for (String id : IDS) {
            restore(id, backup, List.of(endpoint(id)));
        }
        cluster.pass(Duration.ofMinutes(1));
        IDS.forEach(id -> refusesClients(id, "from the same origin"));

        cluster.stop("n2");
        cluster.wipe("n2");
        cluster.start("n2", node -> node.join(endpoint("n2"), endpoint("n1")));

        assertThat(List.of("n1", "n2")).extracting(this::textAt).containsOnly("a");
        refusesClients("n3", "from the same origin");
    }

    @Test
    void aServerThatWasRestoredAloneServesOnTheUsualList() throws IOException {
        restore("n1", Backup.of("a"), List.of(endpoint("n1")));
        start("n2", ALL);
        write("b");

        assertThat(textAt("n1")).isEqualTo("ab");
    }

    private void recover(String id) throws IOException {
        try (Survivor survivor = cluster.survivor(id)) {
            survivor.beginNewCluster(endpoint(id).address());
        }
    }

    @Test
    void oldServersThatMeetTheirRecoveredMemberStopServingButCanBeBackedUp() throws IOException {
        IDS.forEach(id -> start(id, ALL));
        write("a");
        cluster.pass(A_WHILE);
        IDS.forEach(cluster::stop);
        recover("n3");
        IDS.forEach(id -> start(id, ALL));
        cluster.pass(A_WHILE);
        assertThat(textAt("n3")).isEqualTo("a");
        cluster.stop("n3");
        cluster.pass(Duration.ofMinutes(1));

        List.of("n1", "n2").forEach(id -> refusesClients(id, "superseded"));
        assertThat(Backup.of(cluster).state().length()).isPositive();
    }

    @Test
    void oldServersThatMeetAMemberOfARestoreOnSeveralServersStopServing() throws IOException {
        Backup backup = backUpAndStopOnlyN1();
        List<Endpoint> restored = List.of(endpoint("n1"), endpoint("n4"));
        restore("n1", backup, restored);
        cluster.restore(
                Restore.among(GroupId.DEFAULT, NodeId.of("n4"), restored),
                new SnapshotStream(backup.snapshot(), backup.state().asInputStream()));
        start("n4", restored);

        assertThat(textAt("n4")).isEqualTo("a");
        List.of("n2", "n3").forEach(id -> refusesClients(id, "superseded"));
    }

    @Test
    void aDrillInThePlaceOfAMemberStopsTheOthersOnlyUntilThatMemberIsBack() throws IOException {
        Backup backup = backUpAndStopOnlyN1();
        MemoryLogStore log = new MemoryLogStore();
        MemorySnapshotStore snapshots = new MemorySnapshotStore();
        Restore.as(GroupId.DEFAULT, endpoint("n1"))
                .into(
                        log,
                        snapshots,
                        new SnapshotStream(backup.snapshot(), backup.state().asInputStream()),
                        n -> {});
        cluster.start("n1", node -> node.members(ALL).log(log).snapshots(snapshots));
        cluster.pass(A_WHILE);
        List.of("n2", "n3").forEach(id -> refusesClients(id, "superseded"));

        cluster.stop("n1");
        start("n1", ALL);

        assertThat(IDS).extracting(this::textAt).containsOnly("a");
    }

    @Test
    void restoredMembersFormOneClusterThatRestartsAndGrows() throws IOException {
        restoreAll(Backup.of("a"));
        write("b");
        IDS.forEach(cluster::stop);
        IDS.forEach(id -> start(id, ALL));
        cluster.start("n4", node -> node.join(endpoint("n4"), endpoint("n1")));
        write("c");

        assertThat(List.of("n1", "n2", "n3", "n4")).extracting(this::textAt).containsOnly("abc");
        assertThat(cluster.leader().status().configuration().voters()).hasSize(4);
    }

    @Test
    void aRestoredMemberThatMissesTheBeginningCatchesUp() throws IOException {
        Backup backup = Backup.of("a");
        restoreAll(backup);
        cluster.stop("n3");
        RaftNode late = cluster.start("n3", node -> node.members(ALL).transport(hearingNoProposals("n3")));
        write("b");
        assertThat(late.status().role()).isEqualTo(ServerRole.NEWCOMER);
        cluster.stop("n3");
        cluster.start("n4", node -> node.join(endpoint("n4"), endpoint("n1")));
        write("c");

        start("n3", ALL);

        assertThat(textAt("n3")).isEqualTo("abc");
    }

    private Backup backUpAndStopOnlyN1() throws IOException {
        IDS.forEach(id -> start(id, ALL));
        cluster.awaitLeaderOtherThan("n1");
        write("a");
        cluster.pass(A_WHILE);
        Backup backup = Backup.of(cluster);
        cluster.stop("n1");
        return backup;
    }

    @Test
    void aWaitingRestoredMemberGivesNoStateToTheFormerCluster() throws IOException {
        RaftNode restored = restore("n1", backUpAndStopOnlyN1(), ALL);
        String follower = cluster.follower("n2", "n3");

        CompletableFuture<Long> rebuilt = cluster.node(follower).rebuildState(restored.id());

        assertThatThrownBy(() -> cluster.get(rebuilt)).hasCauseInstanceOf(UnreachableException.class);
        cluster.stop(follower);
        start(follower, ALL);
        assertThat(textAt(follower)).isEqualTo("a");
    }

    @Test
    void aRestoredMemberTellsItsClientPortOnlyToTheNewCluster() throws IOException {
        Backup backup = backUpAndStopOnlyN1();

        restore("n1", backup, ALL).advertiseClientPort("restored:1");
        cluster.pass(A_WHILE);
        assertThat(cluster.node("n2").clientPorts()).isEmpty();

        List.of("n2", "n3").forEach(cluster::stop);
        restore("n2", backup, ALL);
        restore("n3", backup, ALL);
        cluster.pass(A_WHILE);
        assertThat(cluster.node("n2").clientPorts()).containsExactly(new Endpoint(NodeId.of("n1"), "restored:1"));
    }

    @Test
    void eachRestoreOfOneBackupGivesAnotherCluster() throws IOException {
        Backup backup = Backup.of("a");
        restoreAll(backup);
        write("b");
        ClusterId first = cluster.leader().status().configuration().clusterId();
        IDS.forEach(cluster::stop);
        restoreAll(backup);

        assertThat(textAt("n1")).isEqualTo("a");
        assertThat(cluster.leader().status().configuration().clusterId()).isNotEqualTo(first);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noClusterBeginsUntilAllHaveTheSameBackup(boolean isSkipped) throws IOException {
        Backup backup = Backup.of("a");
        restore("n1", backup, ALL);
        restore("n2", backup, ALL);
        RaftNode odd = isSkipped ? start("n3", ALL) : restore("n3", Backup.of("x"), ALL);
        cluster.pass(A_WHILE);

        assertThat(odd.health().reason()).contains("n3 and n1 were not restored from the same backup");
        assertThat(cluster.node("n1").health().reason()).contains("n1 and n3 were not restored from the same backup");
        cluster.stop("n3");
        restore("n3", backup, ALL);
        assertThat(textAt("n3")).isEqualTo("a");
    }

    @Test
    void aMemberThatIsRestoredAgainHasLostItsDataAndReturnsOnlyWithTheSameBackup() throws IOException {
        Backup backup = Backup.of("a");
        restoreAll(backup);
        write("b");
        cluster.stop("n3");
        RaftNode odd = restore("n3", Backup.of("x"), ALL);
        cluster.pass(A_WHILE);
        assertThat(odd.health().reason()).contains("not restored from the same backup");
        cluster.stop("n3");

        returnsWith(restore("n3", backup, ALL), "ab");
    }
}
