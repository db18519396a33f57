package io.raftkit.host;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.model.Configuration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QuietSparesTest {
    private final VirtualHosts hosts = new VirtualHosts();

    private Configuration quietAfter(int seconds) {
        hosts.loop.pass(ofSeconds(seconds));
        RaftNode leader = hosts.awaitLeader("g");
        assertThat(leader.gauges().isQuiet()).isTrue();
        return leader.status().configuration();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 60})
    void quietGroupReplacesAndRemovesOnlyADeadMemberAndFallsQuietAgain(int seconds) {
        for (String id : List.of("n1", "n2", "n3", "n4")) {
            hosts.start(
                    id,
                    group -> group.stateMachine(new Text())
                            .keepVoters(3)
                            .replaceAfter(ofSeconds(seconds))
                            .removeAfter(ofSeconds(60)));
        }
        hosts.create("g", "n1", "n2", "n3");
        hosts.host("n4").group("g").join(VirtualHosts.endpoint("n1")).start();
        assertThat(quietAfter(100).voters()).hasToString("[n1, n2, n3]");

        hosts.host("n3").close();
        hosts.loop.pass(ofSeconds(seconds - 1));
        assertThat(hosts.node("n1", "g").status().configuration().voters()).hasToString("[n1, n2, n3]");
        assertThat(quietAfter(15).voters()).hasToString("[n1, n2, n4]");
        assertThat(quietAfter(20).members()).hasSize(4);
        assertThat(quietAfter(50).members()).hasSize(3);
    }
}
