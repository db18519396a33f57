package io.raftkit.system.endings;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static io.raftkit.fixtures.VirtualCluster.HEARTBEAT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.model.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The state of a correct application does not depend on how its processes ended. */
@Tag("full")
@Tag("runbooks")
class EndingsTest {
    enum Rollout {
        SINGLE_NODE,
        ALL_AT_ONCE,
        ONE_BY_ONE,
        /** One by one, and the kills hit only the last member. */
        ONE_KILLED
    }

    /** The processes end, and start with this version. */
    record Restart(boolean isKilled, int version) {}

    record Case(Site.Kind site, Shop shop, Rollout rollout, boolean hasSnapshot, List<Restart> restarts) {
        List<String> ids() {
            return rollout == Rollout.SINGLE_NODE ? List.of("n1") : List.of("n1", "n2", "n3");
        }
    }

    private long paid;

    /** Version 2, perhaps version 2 again, version 3, and a last kill. */
    private static List<List<Restart>> histories() {
        List<List<Restart>> all = new ArrayList<>();
        Restart last = new Restart(true, 3);
        for (Restart second : restartsWith(2)) {
            for (Restart third : restartsWith(3)) {
                all.add(List.of(second, third, last));
                restartsWith(2).forEach(again -> all.add(List.of(second, again, third, last)));
            }
        }
        return all;
    }

    private static List<Restart> restartsWith(int version) {
        return List.of(new Restart(false, version), new Restart(true, version));
    }

    static Stream<Case> cases() {
        List<Case> all = new ArrayList<>();
        for (Site.Kind site : Site.Kind.values()) {
            for (Shop shop : Shop.values()) {
                for (Rollout rollout : Rollout.values()) {
                    histories().forEach(restarts -> all.add(new Case(site, shop, rollout, false, restarts)));
                    if (shop != Shop.EMPTY_CAPTURE) {
                        histories().forEach(restarts -> all.add(new Case(site, shop, rollout, true, restarts)));
                    }
                }
            }
        }
        // Without checkpoints, a stop is the same as a kill: the nodes are only killed, and the hosts are stopped.
        return all.stream()
                .filter(each -> each.site != Site.Kind.NODES_ON_A_CUSTOM_STORE
                        || each.restarts.stream().allMatch(Restart::isKilled))
                .filter(each -> each.site != Site.Kind.HOSTS_ON_A_CUSTOM_STORE
                        || each.restarts.stream().filter(Restart::isKilled).count() == 1);
    }

    @ParameterizedTest
    @MethodSource("cases")
    void everyNodeHasTheRevenueThatWasPaid(Case given, @TempDir Path directory) {
        try (Site site = new Site(given.site, given.ids(), directory)) {
            given.ids().forEach(id -> site.start(id, given.shop.machine(1), 1));
            buy(site, given.shop);
            if (given.hasSnapshot) {
                site.nodes().forEach(node -> site.world.result(node.snapshot()));
            }
            buy(site, given.shop);

            for (Restart restart : given.restarts) {
                deploy(site, given, restart);

                assertThat(site.leader().status().configuration().levels().application())
                        .isEqualTo(restart.version);
                assertThat(site.nodes())
                        .map(node -> given.shop.amountIn(site.world.result(node.query(Bytes.EMPTY))))
                        .as("after %s", restart)
                        .containsOnly(paid);
                assertThat(site.nodes())
                        .flatMap(RaftNode::risks)
                        .noneMatch(risk -> risk.kind().isAlarm());
            }
        }
    }

    private void deploy(Site site, Case given, Restart restart) {
        List<List<String>> steps = given.rollout == Rollout.ALL_AT_ONCE
                ? List.of(given.ids())
                : given.ids().stream().map(List::of).toList();
        for (List<String> ids : steps) {
            ids.forEach(
                    id -> site.end(id, restart.isKilled && (given.rollout != Rollout.ONE_KILLED || id.equals("n3"))));
            ids.forEach(id -> site.start(id, given.shop.machine(restart.version), restart.version));
            buy(site, given.shop);
        }
    }

    private void buy(Site site, Shop shop) {
        site.world.await(
                "all are ready",
                () -> site.nodes().stream().allMatch(node -> node.health().isReady()));
        site.world.loop.pass(ELECTION_TIMEOUT.multipliedBy(2));
        paid += shop.amountIn(site.world.result(site.leader().propose(Shop.BUY)));
        site.world.loop.pass(HEARTBEAT.multipliedBy(3));
    }
}
