package io.raftkit.system.swarm;

import io.raftkit.RaftNodeBuilder;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Suffrage;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.observation.FaultKind;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The cluster keeps its number of voters. A spare replaces a voter that is dead, but none that has a short outage. */
final class SpareSwaps extends Feature implements Observer {
    /** In election timeouts. */
    private static final int REPLACE_AFTER = 12;

    private static final int LONGEST_SHORT_OUTAGE = 7;

    /** While the check runs, the configuration before its outages. */
    private @Nullable Configuration settled;

    private @Nullable NodeId dead;
    private int voters;

    SpareSwaps(Swarm swarm) {
        super(swarm);
    }

    private SimulatedCluster cluster() {
        return swarm.standalone().cluster;
    }

    @Override
    void configure(RaftNodeBuilder builder) {
        builder.keepVoters(voters).replaceAfter(Duration.ofNanos(REPLACE_AFTER * swarm.timeout()));
    }

    @Override
    void begin() {
        voters = cluster().settings().members();
        cluster().observers().add(this);
        for (Suffrage suffrage : List.of(Suffrage.OBSERVER, Suffrage.LEARNER)) {
            during(1, () -> swarm.inject(FaultKind.POWER, "a new " + suffrage + " starts", () -> join(suffrage)));
        }
    }

    private void join(Suffrage suffrage) {
        if (cluster().bootstrap().isBootstrapped()) {
            cluster().nodes().stream()
                    .filter(node -> !node.hasEverStarted())
                    .findFirst()
                    .ifPresent(node -> {
                        node.joinAs(suffrage);
                        node.start();
                    });
        }
    }

    @Override
    void check() {
        Group group = swarm.standalone();
        if (members(Suffrage.VOTER).size() < 3) {
            return;
        }
        for (Suffrage suffrage : List.of(Suffrage.OBSERVER, Suffrage.LEARNER)) {
            if (members(suffrage).isEmpty()) {
                join(suffrage);
            }
            swarm.pass(6);
            swarm.operator.makeHealthy();
        }
        if (members(Suffrage.LEARNER).isEmpty() || members(Suffrage.VOTER).size() < voters) {
            return;
        }
        settled = group.configuration().orElseThrow();
        interruptSome();
        NodeId voter = anyOf(members(Suffrage.VOTER)).orElseThrow();
        dead = voter;
        if (swarm.has(FeatureKind.HUNG_DISKS)) {
            cluster().node(voter).faults().hangForGood(true);
        } else {
            cluster().crash(voter);
        }
        swarm.await(group, "Dead Voters Are Replaced", voter + " still votes", () -> {
            swarm.write(group);
            return !group.configuration().orElseThrow().isVoter(voter);
        });
        swarm.coverage.add(FeatureKind.SPARES);
        settled = null;
        swarm.pass(LONGEST_SHORT_OUTAGE + 1); // the end of an outage would restore links that the next check has cut
    }

    private List<NodeId> members(Suffrage suffrage) {
        return swarm.standalone().members().stream()
                .filter(member ->
                        member.suffrage() == suffrage && !member.incarnation().equals(Incarnation.UNKNOWN))
                .map(Member::id)
                .toList();
    }

    private void interruptSome() {
        if (random.nextInt(5) == 0) { // as when the machine under all nodes is frozen
            cluster().nodes().forEach(node -> node.pause(swarm.time().now() + 2 * REPLACE_AFTER * swarm.timeout()));
            swarm.pass(2 * REPLACE_AFTER);
        } else {
            members(Suffrage.VOTER).stream()
                    .filter(any -> random.nextInt(3) == 0)
                    .forEach(this::interrupt);
        }
        swarm.pass(REPLACE_AFTER);
        swarm.operator.makeHealthy();
    }

    private void interrupt(NodeId id) {
        long nanos = random.nextLong(LONGEST_SHORT_OUTAGE * swarm.timeout());
        switch (random.nextInt(3)) {
            case 0 -> cluster().crash(id);
            case 1 -> cluster().pause(cluster().node(id), nanos);
            default -> cluster().nodes().forEach(other -> cluster().network().cut(id, other.id()));
        }
        swarm.later(nanos, () -> {
            cluster().restoreLinks(id);
            cluster().node(id).start();
        });
    }

    /** Checks each configuration when its leader appends it, and interrupts half of the swaps. */
    @Override
    public void changed(NodeView node, NodeStatus before, NodeStatus after) {
        if (settled == null || !after.isLeader() || after.configurationIndex() == before.configurationIndex()) {
            return;
        }
        Group group = swarm.standalone();
        Set<NodeId> next = after.configuration().voters();
        Supplier<String> finding =
                () -> "a leader appends " + after.configuration().members() + "; dead is " + dead;
        group.expect(next.size() == settled.voters().size(), "Number of Voters Is Kept", finding);
        for (Member member : before.configuration().members()) {
            if (member.isVoter() && !next.contains(member.id())) {
                group.expect(member.id().equals(dead), "Short Outages Replace No Member", finding);
            } else if (!member.isVoter() && next.contains(member.id())) {
                group.expect(
                        member.suffrage() == Suffrage.LEARNER && !member.id().equals(dead),
                        "Only Running Spares Get a Vote",
                        finding);
                if (random.nextBoolean()) {
                    swarm.later(
                            random.nextLong(5_000_000),
                            () -> interrupt(random.nextBoolean() ? member.id() : after.id()));
                }
            }
        }
    }
}
