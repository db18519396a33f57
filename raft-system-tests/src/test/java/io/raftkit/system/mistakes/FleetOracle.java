package io.raftkit.system.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.client.GroupClient;
import io.raftkit.client.RaftClient;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.system.mistakes.Fleet.Host;
import io.raftkit.system.mistakes.Ledger.Write;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Judges a fleet by what a new client reads, and by what {@code raftkit status} says. */
final class FleetOracle {
    private final FleetOperator operator;
    private final Fleet fleet;
    private final Writers writers;

    FleetOracle(FleetOperator operator) {
        this.operator = operator;
        this.fleet = operator.fleet();
        this.writers = operator.writers();
    }

    /**
     * Each group has exactly three replicas, which vote, take writes, and have all earlier ones.
     *
     * @return the acknowledged writes that are missing because a command has given them up
     */
    List<Write> requireHealthy() {
        writers.awaitWrites();
        for (GroupId group : writers.groups()) {
            Oracle.await(group + " has three voters and no other replica", () -> hasThreeVoters(group));
        }
        Oracle.await("status finds no trouble", () -> operator.run("status").isSuccess());
        return readBack(writers.groups());
    }

    /**
     * Either {@code status} fails, or each group has all its writes. A group that is not created or restored yet
     * refuses its clients, which names the problem too.
     */
    void requireSafeOrNamed() {
        if (operator.run("status").isSuccess()) {
            readBack(writers.groups().stream()
                    .filter(group -> !fleet.holders(group).isEmpty())
                    .toList());
        }
    }

    private boolean hasThreeVoters(GroupId group) {
        Set<NodeId> holders = fleet.holders(group).stream().map(Host::id).collect(Collectors.toSet());
        return holders.size() == 3
                && fleet.running().values().stream()
                                .flatMap(host -> host.node(group).stream())
                                .map(node -> node.status().configuration())
                                .filter(each -> each.voters().equals(holders)
                                        && each.members().size() == 3)
                                .count()
                        == 3;
    }

    private List<Write> readBack(Collection<GroupId> groups) {
        List<Write> givenUp = new ArrayList<>();
        try (RaftClient client = fleet.connect()) {
            for (GroupId group : groups) {
                Ledger ledger = writers.ledger(group);
                List<Write> missing = new ArrayList<>(ledger.writes());
                GroupClient access = client.group(group);
                List<String> keys =
                        access.query(Bytes.EMPTY).join().toUtf8().lines().toList();
                ClusterId cluster = Writers.clusterOf(access).join();
                assertThat(keys).as("the keys of %s", group).doesNotHaveDuplicates();
                missing.removeIf(write -> keys.contains(write.key()));
                assertThat(missing)
                        .filteredOn(write -> !ledger.mayLack(cluster, write))
                        .as("lost writes of %s, now cluster %s", group, cluster)
                        .isEmpty();
                givenUp.addAll(missing);
            }
        }
        operator.journal().note("    " + writers.acknowledged() + " writes, " + givenUp.size() + " given up");
        return givenUp;
    }
}
