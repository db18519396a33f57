package io.raftkit.testkit.simulation.fault;

import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Levels;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Suffrage;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulatedNode;
import io.raftkit.testkit.simulation.environment.Draw;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Draws random configurations for membership changes. */
final class ConfigurationGenerator {
    private static final int MAX_MEMBERS = 7;

    private final SimulatedCluster cluster;
    private final SplittableRandom random;

    /** Draws members from all nodes of {@code cluster}. */
    ConfigurationGenerator(SimulatedCluster cluster, SplittableRandom random) {
        this.cluster = cluster;
        this.random = random;
    }

    /** Draws a changed configuration; returns {@code current} if this kind of change is impossible now. */
    Configuration draw(MembershipChurn.Kind kind, Configuration current, @Nullable NodeId leader) {
        return switch (kind) {
            case ADD -> add(current, suffrage());
            case REMOVE -> remove(current, member -> !member.id().equals(leader));
            case REMOVE_LEADER -> leader == null ? current : current.without(leader);
            case REPLACE -> add(remove(current, Member::isVoter), Suffrage.VOTER);
            case RESHAPE -> reshape(current);
            case SUFFRAGE -> changeOne(current, member -> member.with(suffrage()));
            case ADDRESS -> changeOne(current, member -> member.at(address(member.id())));
            case PRIORITY -> changeOne(current, member -> member.withPriority(random.nextInt(0, 4)));
            case LEASE -> current.withLeaseMillis(lease());
            case READMIT -> readmit(current);
            default -> current;
        };
    }

    /**
     * Draws a new address for a member. If nodes need the real addresses to reach each other in this run, returns the
     * member's real address instead.
     */
    private String address(NodeId id) {
        String wrong = id + ":" + random.nextInt(7001, 7004);
        return cluster.bootstrap().hasRealAddresses()
                ? cluster.bootstrap().endpoint(id).address()
                : wrong;
    }

    private Suffrage suffrage() {
        return Draw.one(random, Suffrage.VOTER, Suffrage.VOTER, Suffrage.LEARNER, Suffrage.OBSERVER);
    }

    /** Draws the duration of a leader lease, at most an election timeout. */
    private int lease() {
        int timeout = Math.toIntExact(cluster.settings().electionTimeout() / 1_000_000);
        return Draw.one(random, 0, timeout / 4, timeout / 2, timeout * 3 / 4, timeout, timeout);
    }

    private Configuration remove(Configuration current, Predicate<Member> condition) {
        List<Member> some = current.members().stream().filter(condition).toList();
        return some.isEmpty() ? current : current.without(any(some).id());
    }

    private Configuration add(Configuration current, Suffrage suffrage) {
        List<SimulatedNode> others = new ArrayList<>(cluster.nodes());
        others.removeIf(node -> current.concerns(node.id()));
        return others.isEmpty() ? current : current.with(recruit(any(others), suffrage));
    }

    /**
     * Creates a member from a node outside of the cluster. The member names the incarnation of the disk in 3 of 4 cases
     * if the node's log has entries, otherwise in 1 of 4. Also gives the node the newest feature level, which the
     * cluster may have begun to use without it.
     */
    Member recruit(SimulatedNode node, Suffrage suffrage) {
        node.newestFeatures(Levels.NEWEST);
        boolean isNamed = hasData(node) ? random.nextInt(4) > 0 : random.nextInt(4) == 0;
        Endpoint endpoint = cluster.bootstrap().endpoint(node.id());
        Member member = Member.joining(endpoint, suffrage);
        return isNamed ? member.with(node.incarnation()) : member;
    }

    private static boolean hasData(SimulatedNode node) {
        return node.view().durable().last().index() > 0;
    }

    private Configuration reshape(Configuration current) {
        List<Member> members = new ArrayList<>();
        for (SimulatedNode node : cluster.nodes()) {
            if (members.size() < MAX_MEMBERS && random.nextInt(3) > 0) {
                Suffrage suffrage = random.nextInt(4) > 0 ? Suffrage.VOTER : suffrage();
                members.add(current.member(node.id())
                        .map(member -> member.with(suffrage))
                        .orElseGet(() -> recruit(node, suffrage)));
            }
        }
        return current.withMembers(members);
    }

    private Configuration changeOne(Configuration current, UnaryOperator<Member> change) {
        return current.with(change.apply(any(current.members())));
    }

    /** Re-adds a member that lost its disk, with the incarnation of its new disk. */
    private Configuration readmit(Configuration current) {
        List<Member> lost = current.members().stream()
                .filter(cluster.faultBudget()::hasLostDisk)
                .toList();
        if (lost.isEmpty()) {
            return current;
        }
        Member member = any(lost);
        Incarnation now = cluster.node(member.id()).incarnation();
        Suffrage suffrage = random.nextBoolean() ? Suffrage.LEARNER : suffrage();
        return current.with(member.with(now).with(suffrage));
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
