package io.raftkit.client.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Properties of the planner, through all jobs in turn. Each job is interrupted once. */
@Tag("full")
class RandomDeploymentsTest {
    private final Random random = new Random();
    private final FakeHosts hosts = new FakeHosts(random);
    private int replicas;

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("raftkit.deployments", 30));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void jobsKeepZonesAndBalanceWithFewMoves(int seed) {
        random.setSeed(new SplittableRandom(seed).nextLong());
        replicas = 3 + random.nextInt(3);
        List<String> zones =
                seed % 3 == 0 ? List.of("") : List.of("a", "b", "c", "d").subList(0, 2 + seed % 3);
        IntStream.range(0, 9).forEach(i -> hosts.add(zones.get(i % zones.size())));
        random.ints(random.nextInt(4), 0, zones.size()).forEach(i -> hosts.add(zones.get(i)));
        hosts.drained.add(hosts.add(zones.get(0)));
        hosts.capacities.put(hosts.add(zones.get(0)), random.nextInt(3));
        int count = 1 + random.nextInt(40);

        reach(new CreateGroups("g", count, replicas));
        assertThat(hosts.groups).hasSize(count);
        zones.forEach(zone -> assertBalanced(zone, 1));

        NodeId dead = NodeId.of("n" + (1 + random.nextInt(9)));
        String zone = hosts.zones.getOrDefault(dead, "");
        hosts.down.add(dead);
        assertThat(reach(new ReplaceHosts(List.of(dead), List.of())))
                .isEqualTo(hosts.disk(dead).size());
        assertBalanced(zone, 3);

        hosts.down.clear();
        if (random.nextBoolean()) {
            assertThat(reach(new CleanHost(dead))).isZero();
            assertThat(hosts.disk(dead)).isEmpty();
        }
        long filled = reach(new FillHost(dead));
        reach(new CleanHost(dead));
        assertThat(hosts.disk(dead)).hasSize((int) filled);
        assertThat(loads(zone).getMax()).isLessThanOrEqualTo((int) filled + 1);

        hosts.disk(dead).clear();
        assertThat(reach(new ReplaceHosts(List.of(dead), List.of(dead)))).isEqualTo(filled);
        assertThat(reach(new DrainHost(dead, List.of()))).isEqualTo(filled);
        assertThat(hosts.drained).contains(dead);
        assertThat(hosts.disk(dead)).isEmpty();
        assertThat(hosts.zones.keySet().stream()
                        .mapToInt(id -> hosts.disk(id).size())
                        .sum())
                .isEqualTo(count * replicas);
    }

    /** Returns the number of moves. */
    private long reach(Goal goal) {
        hosts.steps.clear();
        List<Task> planned = tasks(goal);
        assertThat(tasks(goal)).hasToString(planned.toString());
        hosts.interrupt(goal, random.nextInt(2 * planned.size() + 1));

        assertThat(hosts.reach(goal)).as("warnings").isEmpty();

        assertThat(tasks(goal)).isEmpty();
        for (Configuration group : hosts.groups.values()) {
            List<String> zones =
                    group.voters().stream().map(id -> hosts.zones.get(id)).toList();
            assertThat(zones)
                    .hasSize(replicas)
                    .allMatch(zone -> zone.isEmpty() || Collections.frequency(zones, zone) <= replicas / 2);
        }
        return hosts.moves();
    }

    private List<Task> tasks(Goal goal) {
        return new Job(hosts, goal).plan().join().tasks();
    }

    private void assertBalanced(String zone, int tolerance) {
        assertThat(loads(zone).getMax() - loads(zone).getMin())
                .as("spread in zone " + zone)
                .isLessThanOrEqualTo(tolerance);
    }

    private IntSummaryStatistics loads(String zone) {
        return hosts.zones.keySet().stream()
                .filter(id -> zone.equals(hosts.zones.get(id)) && !hosts.down.contains(id))
                .filter(id -> !hosts.drained.contains(id) && !hosts.capacities.containsKey(id))
                .mapToInt(id -> hosts.disk(id).size())
                .summaryStatistics();
    }
}
