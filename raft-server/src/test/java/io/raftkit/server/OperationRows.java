package io.raftkit.server;

import static io.raftkit.server.AdministeredServers.ADMIN_TOKEN;

import io.raftkit.RaftNode;
import io.raftkit.client.RemoteAdministration;
import io.raftkit.client.RemoteHosts;
import io.raftkit.client.admin.DeploymentText;
import io.raftkit.client.admin.FailureCode;
import io.raftkit.client.admin.HostsOfClient;
import io.raftkit.client.admin.Operation;
import io.raftkit.deployment.Step;
import io.raftkit.fixtures.Counter;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Suffrage;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.spi.SnapshotStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The requests of {@link BothPortsIT}. The rows of one list share their servers, and run in this order. */
record OperationRows(AdministeredServers on) {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final NodeId N3 = NodeId.of("n3");
    private static final NodeId N4 = NodeId.of("n4");

    /** Sends a request with the caller's token, and throws its failure. */
    interface Request {
        void send(String token) throws IOException;
    }

    /**
     * One request in both forms; a form is null if its port lacks the operation.
     *
     * @param refusal the answer to a caller with enough rights; null for success
     */
    record Row(
            Operation operation,
            @Nullable Request http,
            @Nullable Request client,
            @Nullable FailureCode refusal,
            Runnable preparation,
            BooleanSupplier effect) {
        Row(Operation operation, @Nullable Request http, @Nullable Request client) {
            this(operation, http, client, null, () -> {}, () -> true);
        }

        Row refused(FailureCode code) {
            return new Row(operation, http, client, code, preparation, effect);
        }

        Row after(Runnable step) {
            return new Row(operation, http, client, refusal, step, effect);
        }

        Row then(BooleanSupplier condition) {
            return new Row(operation, http, client, refusal, preparation, condition);
        }
    }

    List<Row> ofNode() {
        String address = AdministeredServers.freeAddress();
        return List.of(
                atNode(Operation.STATUS, "GET /status", RemoteAdministration::status),
                atNode(Operation.STATUS, "GET /members", RemoteAdministration::status),
                new Row(Operation.METRICS, token -> on.http(token, "GET /metrics"), null),
                atNode(Operation.TAKE_SNAPSHOT, "POST /snapshot", remote -> remote.snapshot(N1))
                        .then(() -> on.node(1).status().snapshotIndex() > 0),
                new Row(
                        Operation.BACKUP,
                        token -> on.http(token, "POST /backup"),
                        token -> on.administration(token).backup(N1).join().close()),
                transfer(N2).then(() -> N2.equals(on.node(1).status().leader())), // so that n1 has to forward
                transfer(N4).refused(FailureCode.INVALID),
                add("n4", address).then(() -> on.members().concerns(N4)),
                add("n4", address).refused(FailureCode.MEMBER_EXISTS),
                add("n5", address.replace("127.0.0.1", "localhost")).refused(FailureCode.MEMBER_EXISTS),
                new Row(
                        Operation.CHANGE_MEMBERS,
                        null,
                        token -> on.administration(token)
                                .changeMembers(
                                        now -> now.with(Member.joining(new Endpoint(N4, address), Suffrage.OBSERVER)))
                                .join()),
                removeMember(N4).then(() -> !on.members().concerns(N4)),
                removeMember(N4).refused(FailureCode.NO_MEMBER),
                rebuild(N3).then(() -> on.node(3).health().isReady()),
                rebuild(N4).refused(FailureCode.NO_MEMBER),
                atNode(Operation.REBUILD_STATE, "POST /members/n3/rebuild", remote -> remote.rebuildState(N3))
                        .refused(FailureCode.INVALID),
                atNode(Operation.INIT, "POST /members/cluster/init", RemoteAdministration::init),
                confirm(0),
                confirm(1).refused(FailureCode.INVALID),
                confirm(-1).refused(FailureCode.INVALID),
                accept(N3),
                accept(N4).refused(FailureCode.NO_MEMBER),
                readmit(N4).refused(FailureCode.NO_MEMBER),
                readmit(N3).refused(FailureCode.NOT_LOST),
                readmit(N3)
                        .after(on::loseDiskOfN3)
                        .then(() -> on.members().voters().contains(N3)
                                && on.node(3).health().isReady()),
                readmit(N3).refused(FailureCode.NOT_LOST));
    }

    List<Row> ofHost() {
        Endpoint silent = new Endpoint(N4, AdministeredServers.freeAddress());
        return List.of(
                atHost(Operation.LIST_GROUPS, "GET /groups", RemoteHosts::reports),
                atHost(Operation.LIST_GROUPS, "GET /status", RemoteHosts::reports),
                new Row(Operation.METRICS, token -> on.http(token, "GET /metrics"), null),
                create("a", 1).then(() -> on.node(1, "a").health().isReady()),
                create("a", 1),
                create("a", 1, 2).refused(FailureCode.GROUP_EXISTS).then(() -> !on.stores(2, "a")),
                atHost(
                        Operation.LIST_GROUPS,
                        "GET /groups?facts=all",
                        hosts -> HostsOfClient.of(hosts).survey()),
                step(N1, new Step.MarkDrained(false)),
                step(N3, new Step.MarkDrained(false)),
                create("twice", 1, 1).refused(FailureCode.INVALID),
                create("foreign", 1).refused(FailureCode.INVALID),
                create("b", 1)
                        .after(() -> on.create("b", 2))
                        .refused(FailureCode.GROUP_EXISTS)
                        .then(() -> !on.stores(1, "b")),
                create("b?local=true", 1).refused(FailureCode.GROUP_EXISTS),
                create("c", 1).after(() -> on.create("c", 3)).refused(FailureCode.GROUP_EXISTS),
                join("none", 2).refused(FailureCode.NO_GROUP).then(() -> !on.stores(1, "none")),
                join("none", 3).refused(FailureCode.NO_GROUP),
                join("none", 1).refused(FailureCode.INVALID),
                move("none", 2).refused(FailureCode.NO_GROUP),
                move("a", 1).refused(FailureCode.INVALID),
                move("a", 2).after(() -> on.node(1, "a").close()).refused(FailureCode.NOT_RUNNING),
                start("none").refused(FailureCode.NO_GROUP),
                start("a").then(() -> on.node(1, "a").health().isReady()),
                move("a", 2).then(() -> on.stores(2, "a") && !on.stores(1, "a")),
                restore(Operation.RESTORE_GROUP, "copy", true)
                        .refused(FailureCode.NOT_RESTORED)
                        .then(() -> !on.stores(1, "copy")),
                restore(Operation.RESTORE_GROUP, "copy", false).then(() -> count("copy") == 1),
                restore(Operation.UPLOAD_BACKUP, "copy", false).refused(FailureCode.GROUP_EXISTS),
                drain(1).refused(FailureCode.INVALID),
                drain(3).then(() -> on.stores(3, "copy") && on.host(1).stored().isEmpty()),
                join("b", 2)
                        .then(() -> on.node(1, "b")
                                .status()
                                .configuration()
                                .voters()
                                .contains(N1)),
                remove("b").then(() -> !on.stores(1, "b")),
                remove("b").refused(FailureCode.NO_GROUP),
                move("d", 2).after(() -> beginMove("d", silent)).refused(FailureCode.CONFLICT),
                drain(2).after(() -> beginDrain(silent)).refused(FailureCode.CONFLICT));
    }

    private long count(String group) {
        RaftNode node = on.node(1, group);
        return node.health().isReady() ? Counter.countIn(node.query(Bytes.EMPTY).join()) : -1;
    }

    /** One port begins it, and the other shows it. */
    private void beginMove(String group, Endpoint target) {
        on.create(group, 1);
        var _ = on.client(ADMIN_TOKEN).hosts().move(N1, GroupId.of(group), target);
        AdministeredServers.await(
                "the move", () -> on.http(ADMIN_TOKEN, "GET /groups/" + group).contains("moving"));
    }

    private void beginDrain(Endpoint target) {
        on.create("e", 1);
        var _ = on.client(ADMIN_TOKEN).hosts().drain(N1, List.of(target));
        AdministeredServers.await(
                "the drain",
                () -> on.http(ADMIN_TOKEN, "GET /status")
                        .contains("\"remaining\":" + on.host(1).stored().size()));
    }

    private Row atNode(Operation operation, String http, Function<RemoteAdministration, CompletableFuture<?>> call) {
        return new Row(
                operation,
                token -> on.http(token, http),
                token -> call.apply(on.administration(token)).join());
    }

    private Row atHost(Operation operation, String http, Function<RemoteHosts, CompletableFuture<?>> call) {
        return new Row(
                operation,
                token -> on.http(token, http),
                token -> call.apply(on.client(token).hosts()).join());
    }

    private Row transfer(NodeId id) {
        return atNode(Operation.TRANSFER_LEADERSHIP, "POST /leader/" + id, remote -> remote.transferLeadership(id));
    }

    private Row add(String id, String address) {
        return atNode(
                Operation.ADD_MEMBER,
                "POST /members {'id': '" + id + "', 'addr': '" + address + "'}",
                remote -> remote.addMember(Endpoint.parse(id + "=" + address)));
    }

    private Row removeMember(NodeId id) {
        return atNode(Operation.REMOVE_MEMBER, "DELETE /members/" + id, remote -> remote.removeMember(id));
    }

    private Row rebuild(NodeId id) {
        return atNode(
                Operation.REBUILD_STATE, "POST /members/" + id + "/rebuild/n1", remote -> remote.rebuildState(id, N1));
    }

    private Row confirm(int version) {
        return atNode(
                Operation.CONFIRM_VERSION,
                "POST /members/version/" + version + "/confirm",
                remote -> remote.confirmVersion(version));
    }

    private Row accept(NodeId id) {
        return atNode(Operation.ACCEPT_STATE, "POST /members/" + id + "/accept", remote -> remote.acceptState(id));
    }

    private Row readmit(NodeId id) {
        return atNode(Operation.READMIT_MEMBER, "POST /members/" + id + "/readmit", remote -> remote.readmit(id));
    }

    private Row create(String path, int... members) {
        GroupId group = GroupId.of(path.replace("?local=true", ""));
        List<String> ids =
                IntStream.of(members).mapToObj(number -> "'n" + number + "'").toList();
        return atHost(
                Operation.CREATE_GROUP,
                "PUT /groups/" + path + " {'members': " + ids + "}",
                hosts -> hosts.create(N1, group, on.endpoints(members)));
    }

    private Row join(String group, int member) {
        return atHost(
                Operation.JOIN_GROUP,
                "PUT /groups/" + group + " {'join': ['n" + member + "']}",
                hosts -> hosts.join(N1, GroupId.of(group), on.endpoints(member)));
    }

    private Row start(String group) {
        return atHost(
                Operation.START_GROUP, "POST /groups/" + group + "/start", hosts -> hosts.start(N1, GroupId.of(group)));
    }

    private Row remove(String group) {
        return atHost(Operation.REMOVE_GROUP, "DELETE /groups/" + group, hosts -> hosts.remove(N1, GroupId.of(group)));
    }

    private Row move(String group, int target) {
        return atHost(
                Operation.MOVE_GROUP,
                "POST /groups/" + group + "/move {'to': 'n" + target + "'}",
                hosts -> hosts.move(N1, GroupId.of(group), on.host(target).endpoint()));
    }

    private Row step(NodeId host, Step step) {
        return atHost(
                Operation.RUN_STEP,
                "POST /groups?host=" + host + " " + DeploymentText.encode(step).toUtf8(),
                hosts -> HostsOfClient.of(hosts).run(host, step));
    }

    private Row drain(int target) {
        return atHost(
                Operation.DRAIN,
                "POST /drain {'to': ['n" + target + "']}",
                hosts -> hosts.drain(N1, on.endpoints(target)));
    }

    private Row restore(Operation operation, String group, boolean isDamaged) {
        Request http = token -> {
            byte[] archive = damaged(Files.readAllBytes(on.backup()), isDamaged);
            on.http(
                    operation == Operation.UPLOAD_BACKUP ? token : ADMIN_TOKEN,
                    "PUT",
                    "/groups/" + group + "/restore",
                    archive);
            on.http(token, "POST /groups/" + group + "/restore");
        };
        return new Row(operation, http, token -> {
            try (InputStream state = SnapshotArchive.open(on.backup())) {
                InputStream sent = new ByteArrayInputStream(damaged(state.readAllBytes(), isDamaged));
                SnapshotStream backup = new SnapshotStream(SnapshotArchive.describe(on.backup()), sent);
                on.client(token).hosts().restore(N1, GroupId.of(group), backup, bytes -> {});
            }
        });
    }

    private static byte[] damaged(byte[] bytes, boolean isDamaged) {
        if (isDamaged) {
            bytes[bytes.length - 1]++;
        }
        return bytes;
    }
}
