package io.raftkit.client.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.deployment.HostFacts;
import io.raftkit.deployment.ReplicaFacts;
import io.raftkit.deployment.Step;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Suffrage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Hosts without Raft. The test completes each step. A step that a real host would refuse fails the test. */
final class FakeHosts implements Hosts {
    final SortedMap<NodeId, String> zones = new TreeMap<>();
    final Set<NodeId> down = new TreeSet<>();
    final Set<NodeId> drained = new TreeSet<>();
    final Map<NodeId, Integer> capacities = new TreeMap<>();
    final Set<GroupId> leaderless = new TreeSet<>();
    final SortedMap<GroupId, Configuration> groups = new TreeMap<>();
    final List<Step> steps = new ArrayList<>();
    final List<Runnable> pending = new ArrayList<>();
    final List<String> lines = new ArrayList<>();
    Function<Step, Optional<CompletableFuture<Void>>> instead = step -> Optional.empty();
    int mostPending;
    CompletableFuture<Void> nextReport = new CompletableFuture<>();

    private final Map<NodeId, SortedMap<GroupId, ReplicaFacts>> disks = new TreeMap<>();
    private final Random random;
    private long index;

    FakeHosts(Random random, String... zonesOfHosts) {
        this.random = random;
        Stream.of(zonesOfHosts).forEach(this::add);
    }

    NodeId add(String zone) {
        NodeId id = NodeId.of("n" + (zones.size() + 1));
        zones.put(id, zone);
        return id;
    }

    SortedMap<GroupId, ReplicaFacts> disk(NodeId host) {
        return disks.computeIfAbsent(host, id -> new TreeMap<>());
    }

    long moves() {
        return steps.stream().filter(Step.Move.class::isInstance).count();
    }

    CompletableFuture<List<String>> start(Goal goal, int maxEvents) {
        CompletableFuture<List<String>> result = new Job(this, goal).run(lines::add);
        proceed(maxEvents);
        return result;
    }

    void proceed(int maxEvents) {
        for (int i = 0; i < maxEvents && !pending.isEmpty(); i++) {
            mostPending = Math.max(mostPending, pending.size());
            pending.remove(random.nextInt(pending.size())).run();
        }
    }

    List<String> reach(Goal goal) {
        CompletableFuture<List<String>> result = start(goal, 100_000);
        assertThat(result).isDone();
        return result.join();
    }

    /** Like a killed command, whose further steps never arrive. */
    void interrupt(Goal goal, int afterEvents) {
        start(goal, afterEvents).cancel(false);
        pending.clear();
    }

    @Override
    public CompletableFuture<Survey> survey() {
        Survey survey = new Survey(new TreeMap<>(), new TreeMap<>());
        zones.forEach((id, zone) -> survey.hosts()
                .put(
                        id,
                        new HostFacts(
                                new Endpoint(id, id + ":1"),
                                zone,
                                drained.contains(id),
                                room(id),
                                disk(id).values().stream()
                                        .map(replica -> current(id, replica))
                                        .toList())));
        survey.hosts().keySet().removeAll(down);
        down.forEach(id -> survey.silent().put(id, "it is down"));
        return CompletableFuture.completedFuture(survey);
    }

    private int room(NodeId host) {
        return capacities.getOrDefault(host, Integer.MAX_VALUE) - disk(host).size();
    }

    private ReplicaFacts current(NodeId host, ReplicaFacts stored) {
        GroupId group = stored.group();
        Configuration latest = groups.get(group);
        NodeStatus status = stored.status();
        if (latest == null || status == null || !latest.isOf(host, stored.incarnation())) {
            return stored;
        }
        List<NodeId> live = latest.voters().stream()
                .filter(id -> !down.contains(id) && disk(id).containsKey(group))
                .toList();
        NodeId leader = live.size() > latest.voters().size() / 2 && !leaderless.contains(group) ? live.get(0) : null;
        return replica(group, latest.member(host).orElseThrow(), latest, leader);
    }

    private ReplicaFacts replica(GroupId group, Member self, Configuration known, @Nullable NodeId leader) {
        ServerRole role = self.id().equals(leader) ? ServerRole.LEADER : ServerRole.FOLLOWER;
        NodeStatus status = new NodeStatus(self.id(), role, 1, leader, index, index, 1, index, 0, known, index);
        return new ReplicaFacts(
                group,
                self.incarnation(),
                status,
                "",
                known.clusterId(),
                List.of(),
                0,
                self.suffrage() == Suffrage.LEARNER,
                false,
                "none",
                false,
                false,
                null,
                false);
    }

    void commit(GroupId group, Configuration next) {
        index++;
        groups.put(group, next);
        next.members().forEach(member -> disk(member.id()).put(group, replica(group, member, next, null)));
    }

    Configuration configuration(GroupId group) {
        return Objects.requireNonNull(groups.get(group));
    }

    @Override
    public CompletableFuture<Void> after(Duration delay) {
        if (delay.equals(Runner.REPORT_INTERVAL)) {
            nextReport = new CompletableFuture<>();
            return nextReport;
        }
        return later(() -> {});
    }

    @Override
    public boolean isFinal(Throwable failure) {
        return failure instanceof SecurityException;
    }

    @Override
    public CompletableFuture<Void> run(NodeId host, Step step) {
        return instead.apply(step).orElseGet(() -> later(() -> apply(host, step)));
    }

    private CompletableFuture<Void> later(Runnable work) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        pending.add(() -> {
            work.run();
            end.complete(null);
        });
        return end;
    }

    private void apply(NodeId host, Step step) {
        assertThat(down.contains(host)).isFalse();
        steps.add(step);
        if (step instanceof Step.Create create) {
            create(host, create.group(), create.members());
        } else if (step instanceof Step.Move move) {
            Configuration before = configuration(move.group());
            assertThat(before.concerns(host) && before.concerns(move.source())).isTrue();
            NodeId target = move.target().id();
            Member arrived =
                    before.member(target).filter(each -> !each.isVoter()).orElseGet(() -> arrive(move.group(), target));
            commit(move.group(), before.without(move.source()).with(arrived.with(Suffrage.VOTER)));
        } else if (step instanceof Step.Discard discard) {
            assertThat(configuration(discard.group()).isOf(host, discard.incarnation()))
                    .isFalse();
            assertThat(configuration(discard.group()).clusterId()).isEqualTo(discard.cluster());
            disk(host).remove(discard.group());
        } else if (step instanceof Step.SetAside aside) {
            disk(host).remove(aside.group());
        } else if (((Step.MarkDrained) step).isDrained()) {
            drained.add(host);
        } else {
            drained.remove(host);
        }
    }

    Member arrive(GroupId group, NodeId host) {
        assertThat(down.contains(host)
                        || drained.contains(host)
                        || room(host) <= 0
                        || disk(host).containsKey(group))
                .as("%s refuses %s", host, group)
                .isFalse();
        return member(host);
    }

    private Member member(NodeId host) {
        return new Member(host, host + ":1", new Incarnation(new UUID(1, random.nextLong())));
    }

    private void create(NodeId host, GroupId group, List<Endpoint> members) {
        assertThat(disks.values().stream()
                        .map(disk -> disk.get(group))
                        .allMatch(other -> other == null || other.firstMembers().equals(members)))
                .as("all replicas of %s have the same members", group)
                .isTrue();
        Configuration none = new Configuration(ClusterId.NONE, List.of());
        disk(host).put(group, replica(group, arrive(group, host), none, null).withFirstMembers(members));
        if (members.stream().allMatch(each -> disk(each.id()).containsKey(group))) {
            commit(
                    group,
                    Configuration.bootstrap(
                            members.stream().map(each -> member(each.id())).toList()));
        }
    }
}
