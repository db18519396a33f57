package io.raftkit.typed;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Upgrades of hosts whose groups get no requests meanwhile. */
class QuietUpgradeTest {
    private static final List<String> GROUPS = IntStream.range(0, Integer.getInteger("raftkit.groups", 3))
            .mapToObj(i -> "g" + i)
            .toList();

    private final VirtualHosts hosts = new VirtualHosts();

    private void start(String id, Deployments.Version<?> version, int declared, boolean holds) {
        hosts.start(
                id,
                group -> group.stateMachine(version.machine())
                        .applicationVersion(declared)
                        .holdVersion(holds));
    }

    private void assertQuietAt(int version) {
        hosts.loop.pass(ELECTION_TIMEOUT.multipliedBy(5));
        assertThat(GROUPS)
                .map(hosts::awaitLeader)
                .map(leader -> leader.status().configuration().levels().application())
                .containsOnly(version);
        hosts.await(
                "quiet groups",
                () -> GROUPS.stream()
                        .allMatch(group -> hosts.leader(group)
                                .filter(leader -> leader.gauges().isQuiet())
                                .isPresent()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void groupsTakeTheNewVersionFallQuietAgainAndMove(boolean holds) {
        Deployments.IDS.forEach(id -> start(id, DepositVersions.FEE, 1, holds));
        GROUPS.forEach(group -> hosts.create(group, "n1", "n2", "n3"));
        Bytes deposit = DepositVersions.FEE.protocol().commands().encode(new DepositVersions.WithFee.Deposit(100, 10));
        assertQuietAt(1);
        GROUPS.forEach(group -> hosts.write(group, deposit.toUtf8()));

        for (String id : Deployments.IDS) {
            assertQuietAt(1);
            hosts.host(id).close();
            start(id, DepositVersions.REDUCED, 2, holds);
        }
        if (holds) {
            assertQuietAt(1);
            GROUPS.forEach(group -> hosts.result(hosts.node("n2", group).confirmVersion(2)));
        }
        assertQuietAt(2);
        start("n4", DepositVersions.REDUCED, 2, holds);
        hosts.result(hosts.host("n1").move(GroupId.of("g0"), VirtualHosts.endpoint("n4")));

        assertQuietAt(2);
        assertThat(hosts.read("n4", "g0")).endsWith("90");
        for (String id : List.of("n2", "n3")) {
            assertThat(GROUPS).allMatch(group -> hosts.read(id, group).endsWith("90"));
        }
    }
}
