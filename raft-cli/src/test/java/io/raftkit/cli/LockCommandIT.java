package io.raftkit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.StateMachines;
import io.raftkit.client.ClientPort;
import io.raftkit.coordination.Coordination;
import io.raftkit.coordination.Held;
import io.raftkit.fixtures.Text;
import io.raftkit.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Coordination as a named state machine, behind that of an application. */
@Timeout(600)
class LockCommandIT {
    private final Text application = new Text();

    @Test
    void locksAreListedAndRevokedAndNoCommandReachesAnotherStateMachine() throws Exception {
        try (TestCluster<StateMachines> cluster = TestCluster.start(
                        1, () -> StateMachines.of("own", application).and("locks", Coordination.stateMachine()));
                ClientPort port = ClientPort.open(cluster.leader(), "127.0.0.1:0");
                Coordination coordination =
                        Coordination.on(cluster.leader().machine("locks"), Duration.ofMinutes(10))) {
            String client = "--client=n1=127.0.0.1:" + port.port();
            Held held = coordination.lock("billing").acquire();

            assertThat(Tool.run("lock", "list", client, "--machine=locks").output())
                    .containsPattern("lock/billing +holds +" + held.token());

            Tool unnamed = Tool.run("lock", "revoke", "lock/billing", client);
            assertThat(unnamed.output()).contains("name it with --machine").hasLineCount(1);
            Tool otherToken = Tool.run("lock", "revoke", "lock/billing", "--token=1", client, "--machine=locks");
            assertThat(otherToken.output()).contains("no holder with the token 1");
            assertThat(List.of(unnamed.exitCode(), otherToken.exitCode())).containsOnly(1);
            assertThat(application.text()).isEmpty();
            assertThat(held.lost()).isNotDone();
            var _ = held.lost().thenRun(held::close);

            assertThat(Tool.run("lock", "revoke", "lock/billing", client, "--machine=locks")
                            .output())
                    .contains("lock/billing is revoked from 1 holder");
            assertThat(held.isSurelyMine()).isFalse();
            assertThat(Tool.run("lock", "list", client, "--machine=locks", "--json")
                            .output())
                    .isEqualToIgnoringWhitespace("[]");
        }
    }
}
