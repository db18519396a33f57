package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.OldLevels;
import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.spi.StateMachine;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;

/** A cluster in virtual time, to whose nodes versions of a {@link Ledger} are deployed. */
abstract class Deployments {
    static final List<String> IDS = List.of("n1", "n2", "n3");

    record Version<C>(Protocol<C, String, Long> protocol, ToLongFunction<C> amount) {
        Version(Class<C> type, ToLongFunction<C> amount) {
            this(Ledger.protocol(JsonCodec.of(type)), amount);
        }

        StateMachine machine() {
            return protocol.stateMachine(new Ledger<>(amount));
        }
    }

    final VirtualCluster cluster = new VirtualCluster();
    List<String> ids = IDS;
    int features = Levels.NEWEST;
    UnaryOperator<RaftNodeBuilder> settings = builder -> builder;

    @AfterEach
    void close() {
        cluster.close();
    }

    void startAll(Version<?> version, int declared) {
        ids.forEach(id -> start(id, version, declared));
        awaitVersion(declared);
    }

    RaftNode start(String id, Version<?> version, int declared) {
        return cluster.start(id, builder -> {
            if (ids.contains(id)) {
                builder.members(ids.stream().map(VirtualCluster::endpoint).toList());
            } else {
                builder.join(VirtualCluster.endpoint(id), VirtualCluster.endpoint("n1"));
            }
            return settings.apply(OldLevels.upTo(features, builder.stateMachine(machine(id, version)))
                    .applicationVersion(declared));
        });
    }

    <C> StateMachine machine(String id, Version<C> version) {
        return version.machine();
    }

    RaftNode restart(String id, Version<?> version, int declared) {
        cluster.stop(id);
        RaftNode node = start(id, version, declared);
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(3));
        return node;
    }

    void roll(Version<?> version, int declared) {
        ids.forEach(id -> restart(id, version, declared));
    }

    void restartAll(Version<?> version, int declared) {
        ids.forEach(cluster::stop);
        ids.forEach(id -> start(id, version, declared));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(5));
    }

    void awaitVersion(int version) {
        Levels levels = new Levels(features, version);
        cluster.await(() -> ids.stream()
                .allMatch(
                        id -> cluster.node(id).status().configuration().levels().equals(levels)));
    }

    <C> long propose(String id, Version<C> version, C command) {
        try (var client = cluster.get(version.protocol().connect(cluster.node(id)))) {
            return cluster.get(client.propose(command));
        }
    }

    <C> void assertRefused(String id, Version<C> version, C command, String... reasons) {
        assertThatThrownBy(() -> propose(id, version, command))
                .cause()
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContainingAll(reasons);
    }

    long balance(String id) {
        return Ledger.protocol(Codec.TEXT).result(cluster.get(cluster.node(id).query(Bytes.EMPTY)));
    }

    void assertAllHave(long balance) {
        assertThat(ids).map(this::balance).containsOnly(balance);
    }

    void assertStopped(RaftNode node, String field) {
        cluster.await(() -> node.failure().isPresent());
        assertThat(node.failure().orElseThrow())
                .hasMessageFindingMatch("entry \\d+@\\d+")
                .hasMessageContainingAll("Deposit", field);
    }
}
