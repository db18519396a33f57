package io.raftkit.transport.netty;

import static io.raftkit.transport.netty.Messages.CLUSTER;
import static io.raftkit.transport.netty.Messages.hello;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.codec.HandshakeCodec;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.RoleChanges;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.testkit.cluster.TestCluster;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three nodes commit commands while clients attack all of them. Prints how that changes the commit latency. */
@Timeout(1800)
@Tag("full")
class ConsensusUnderAttackIT {
    private static final int COMMANDS = 400;
    private static final int WARM_UP = 200;
    private static final int DRIPPING = 10;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Short, because a proposal that is lost in a change of leaders is repeated after this time. */
    private static final RaftConfig CONFIG =
            RaftConfig.builder().requestTimeout(Duration.ofSeconds(2)).build();

    private final AtomicBoolean over = new AtomicBoolean();
    private final AtomicInteger attacks = new AtomicInteger();
    private final RoleChanges roles = new RoleChanges();

    @AutoClose
    private final TestCluster<Counter> cluster = TestCluster.builder(3, id -> new Counter())
            .config(CONFIG)
            .transport(id -> NettyTransport.create())
            .configure((id, node) -> node.listener(roles))
            .start();

    @Test
    void commandsAreCommittedDuringTheAttack() throws Exception {
        List<Endpoint> members = cluster.leader().status().configuration().endpoints();
        List<RaftNode> nodes = cluster.nodes();
        List<Thread> attackers = new ArrayList<>();
        try {
            commit(nodes, WARM_UP);
            long[] before = commit(nodes, COMMANDS);
            for (Endpoint member : members) {
                int port = HostPort.parse(member.address()).port();
                attackers.add(start("drip", () -> drip(port)));
                attackers.add(start("noise", () -> noise(member.id(), port)));
            }
            TestServer.await("the attack to begin", () -> attacks.get() > 3 * DRIPPING);
            long[] during = commit(nodes, COMMANDS);
            System.out.printf(
                    "commit latency in us: p50 %d, p99 %d; under %d attacks p50 %d, p99 %d%n",
                    before[COMMANDS / 2] / 1000,
                    before[COMMANDS * 99 / 100] / 1000,
                    attacks.get(),
                    during[COMMANDS / 2] / 1000,
                    during[COMMANDS * 99 / 100] / 1000);
            assertThat(count(nodes.get(0))).isGreaterThanOrEqualTo(WARM_UP + 2L * COMMANDS);
        } finally {
            over.set(true);
            for (Thread attacker : attackers) {
                attacker.join();
            }
        }
    }

    /** Commits commands one after the other, and returns their latencies in ascending order. */
    private long[] commit(List<RaftNode> nodes, int commands) {
        long[] nanos = new long[commands];
        for (int i = 0; i < commands; i++) {
            RaftNode node = nodes.get(i % nodes.size());
            long begin = System.nanoTime();
            roles.ask(cluster::leader, () -> node.propose(Bytes.utf8("command")));
            nanos[i] = System.nanoTime() - begin;
        }
        Arrays.sort(nanos);
        return nanos;
    }

    private long count(RaftNode node) {
        return Counter.countIn(roles.ask(cluster::leader, () -> node.query(Bytes.EMPTY)));
    }

    private static Thread start(String name, Runnable attack) {
        Thread thread = new Thread(attack, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** Keeps connections open that send their handshake one byte at a time. */
    private void drip(int port) {
        List<Socket> open = new ArrayList<>();
        while (!over.get()) {
            if (open.size() < DRIPPING) {
                try {
                    Socket another = new Socket(InetAddress.getLoopbackAddress(), port);
                    new DataOutputStream(another.getOutputStream()).writeInt(HandshakeCodec.MAX_BYTES);
                    open.add(another);
                    attacks.incrementAndGet();
                } catch (IOException e) {
                    // The server has closed the connection.
                }
            }
            open.removeIf(connection -> !acceptsAByte(connection));
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        open.forEach(ConsensusUnderAttackIT::close);
    }

    private static boolean acceptsAByte(Socket connection) {
        try {
            connection.getOutputStream().write(0);
            return true;
        } catch (IOException e) {
            close(connection);
            return false;
        }
    }

    /** Opens connections and sends random bytes, with and without a handshake before them. */
    private void noise(NodeId server, int port) {
        Random random = new Random(port);
        byte[] bytes = new byte[20_000];
        while (!over.get()) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                attacks.incrementAndGet();
                DataOutputStream out = new DataOutputStream(socket.getOutputStream());
                if (random.nextBoolean()) {
                    Bytes hello =
                            HandshakeCodec.encode(hello(CLUSTER, new Endpoint(Messages.STRANGER, "nowhere"), server));
                    out.writeInt(hello.length());
                    hello.writeTo(out);
                }
                random.nextBytes(bytes);
                out.write(bytes, 0, random.nextInt(bytes.length));
            } catch (IOException e) {
                // The server has closed the connection.
            }
            // Pauses, because the nodes need the processors, too.
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
