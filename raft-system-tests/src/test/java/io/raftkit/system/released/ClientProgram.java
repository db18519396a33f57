package io.raftkit.system.released;

import io.raftkit.RaftAccess;
import io.raftkit.Session;
import io.raftkit.client.GroupClient;
import io.raftkit.client.HostReport;
import io.raftkit.client.RaftClient;
import io.raftkit.client.RemoteAdministration;
import io.raftkit.client.RemoteHosts;
import io.raftkit.coordination.Coordination;
import io.raftkit.coordination.Held;
import io.raftkit.coordination.LockUse;
import io.raftkit.coordination.ReplicatedMap;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.spi.SnapshotStream;
import io.raftkit.system.released.ServerProgram.Kind;
import io.raftkit.typed.Codec;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/**
 * A client of three {@link ServerProgram}s that prints what it sees. It ends as if it had crashed, and so keeps its
 * lock. It uses only API that the last release has too.
 */
final class ClientProgram {
    static final String GROUP = "shop-0";
    static final String LOCK = "billing";

    private static final NodeId N2 = NodeId.of("n2");

    private ClientProgram() {}

    /** Takes the kind of the servers, and then their client ports. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        RaftClient client = RaftClient.connect(Arrays.copyOfRange(arguments, 1, arguments.length));
        if (Kind.valueOf(arguments[0]) == Kind.HOST) {
            createGroup(client.hosts());
            print("groups", client.groups().join());
            GroupClient group = client.group(GROUP);
            use(group, group.administration());
        } else {
            use(client, client.administration());
        }
        Runtime.getRuntime().halt(0);
    }

    private static void createGroup(RemoteHosts hosts) {
        hosts.createGroups("shop", 1, 3).run(System.out::println).join();
        print(
                "hosts",
                hosts.reports().join().stream().map(HostReport::host).sorted().toList());
        print("version of a host", hosts.version(N2).join().orElseThrow());
    }

    private static void use(RaftAccess access, RemoteAdministration administration)
            throws IOException, InterruptedException {
        write(access.machine(ServerProgram.REGISTER));
        coordinate(Coordination.on(access, Duration.ofMinutes(10)));
        administer(administration);
        print(
                "register",
                access.machine(ServerProgram.REGISTER).query(Bytes.EMPTY).join().toUtf8());
    }

    private static void write(RaftAccess register) {
        try (Session session = Session.open(register).join()) {
            session.propose(Bytes.utf8("first")).join();
            print("result", session.propose(Bytes.utf8("second")).join().toUtf8());
        }
    }

    private static void coordinate(Coordination coordination) throws InterruptedException {
        print("counter", coordination.counter("orders").addAndGet(42));

        ReplicatedMap<String> map = coordination.map("prices", Codec.TEXT);
        CompletableFuture<String> event = new CompletableFuture<>();
        ReplicatedMap.Subscription subscription = map.listen((key, value) -> event.complete(key + " " + value));
        map.put("tea", "3");
        print("event", event.join());
        subscription.close();

        Held lock = coordination.lock(LOCK).acquire();
        print("holds the lock", lock.isSurelyMine());
        print("locks", coordination.locks().list().stream().map(LockUse::lock).toList());
    }

    private static void administer(RemoteAdministration administration) throws IOException {
        print("voters", administration.status().join().configuration().voters());
        administration.transferLeadership(N2).join();
        print("report of", administration.report(N2).join().status().id());
        print("version", administration.versions(N2).join().orElseThrow().raftKit());
        print("spare", administration.isSpare(N2).join());
        print("risks", administration.risks(N2).join());
        print("has a snapshot", administration.snapshot(N2).join() > 0);
        try (SnapshotStream backup = administration.backup().join()) {
            print("has a backup", backup.state().readAllBytes().length > 0);
        }
        administration
                .changeMembers(now -> now.with(now.member(N2).orElseThrow().withPriority(1)))
                .join();
        print(
                "priority",
                administration
                        .status()
                        .join()
                        .configuration()
                        .member(N2)
                        .orElseThrow()
                        .priority());
    }

    private static void print(String name, Object value) {
        System.out.println(name + ": " + value);
    }
}
