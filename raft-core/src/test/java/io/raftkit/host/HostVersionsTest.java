package io.raftkit.host;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.model.GroupId;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostVersionsTest {
    private static final String[] ALL = {"n1", "n2", "n3"};

    private final VirtualHosts hosts = new VirtualHosts();
    private final Set<String> started = new HashSet<>();

    private void deploy(int version, String... ids) {
        for (String id : ids) {
            if (!started.add(id)) {
                hosts.host(id).close();
            }
            hosts.start(
                    id,
                    group -> group.stateMachine(new Text())
                            .applicationVersion(version)
                            .holdVersion(true));
            hosts.loop.pass(ofSeconds(10));
        }
    }

    private int settledVersion(String group) {
        hosts.loop.pass(ofSeconds(10));
        hosts.write(group, "x");
        return hosts.awaitLeader(group).status().configuration().levels().application();
    }

    private int create(String group, String... members) {
        hosts.create(group, members);
        return settledVersion(group);
    }

    private void holdSecondVersion(int first) {
        deploy(first, ALL);
        assertThat(create("old", ALL)).isEqualTo(first);
        deploy(2, ALL);
    }

    private void confirm(String group) {
        hosts.result(hosts.awaitLeader(group).confirmVersion(2));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void groupsThatAreCreatedDuringAHoldSurviveTheRollback(int first) {
        holdSecondVersion(first);
        deploy(2, "n4", "n5");

        assertThat(create("new", ALL)).isEqualTo(first);
        assertThat(create("single", "n1")).isEqualTo(first);
        assertThat(create("far", "n4", "n5", "n3")).isEqualTo(first);
        deploy(first, "n1", "n2", "n3", "n4", "n5");

        assertThat(Set.of("new", "single", "far")).allMatch(group -> settledVersion(group) == first);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void onlyGroupsFromBeforeTheFirstConfirmationNeedTheirOwn(int first) {
        holdSecondVersion(first);
        create("before", ALL);

        confirm("old");

        assertThat(settledVersion("before")).isEqualTo(first);
        assertThat(create("after", ALL)).isEqualTo(2);
        confirm("before");
        assertThat(settledVersion("before")).isEqualTo(2);
    }

    @Test
    void groupsOfANewDeploymentNeedNoConfirmation() {
        deploy(2, ALL);
        for (int i = 0; i < 20; i++) {
            hosts.create("g" + i, ALL);
            hosts.runTasks(20);
        }

        assertThat(hosts.host("n1").stored()).allMatch(group -> settledVersion(group.value()) == 2);
    }

    @Test
    void checkRefusesLikeAConfirmationAndChangesNothing() {
        holdSecondVersion(1);

        hosts.result(hosts.awaitLeader("old").checkVersion(2));
        assertThat(settledVersion("old")).isEqualTo(1);

        deploy(1, "n3");
        assertThatThrownBy(() -> hosts.result(hosts.awaitLeader("old").checkVersion(2)))
                .hasMessageContaining("[n3]");
    }

    @Test
    void hostIsIncompatibleWithAGroupUntilItRunsTheActiveVersionAgain() {
        holdSecondVersion(1);
        create("held", ALL);
        confirm("old");

        deploy(1, "n3");
        assertThat(hosts.host("n3").incompatible()).containsExactly(GroupId.of("old"));

        deploy(2, "n3");
        assertThat(hosts.host("n3").incompatible()).isEmpty();
    }

    @Test
    void moveToAnOlderHostLeavesThatHostCompatible() {
        deploy(2, ALL);
        create("g", ALL);
        deploy(1, "n4");

        var move = hosts.host("n1").move(GroupId.of("g"), VirtualHosts.endpoint("n4"));

        for (int step = 0; step < 1000 && !move.isDone(); step++) {
            hosts.runTasks(1);
            assertThat(hosts.host("n4").incompatible()).isEmpty();
        }
    }
}
