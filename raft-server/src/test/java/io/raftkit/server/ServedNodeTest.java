package io.raftkit.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Counter;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Member;
import io.raftkit.model.Suffrage;
import io.raftkit.server.settings.ServerSpec;
import io.raftkit.spi.Admission;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.Test;

class ServedNodeTest {
    private final RaftServerBuilder settings = RaftServer.builder().inMemory().stateMachine(new Counter());

    @Test
    void addedMemberHasATimeLimit() {
        assertThat(timersForAnAddedMember()).isOne();
    }

    @Test
    void addedMemberHasNoTimeLimitUnderTheApplicationsOwnRules() {
        settings.admission(Admission.ANY);

        assertThat(timersForAnAddedMember()).isZero();
    }

    private int timersForAnAddedMember() {
        ServerSpec spec = settings.spec();
        Member added = Member.joining(Endpoint.parse("n2=host2:7000"), Suffrage.LEARNER);
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
        try (ServedNode served = ServedNode.open(spec, new Security(spec), timer)) {
            served.events().configurationChanged(new Configuration(ClusterId.NONE, List.of(added)));
            return timer.getQueue().size();
        } finally {
            timer.shutdownNow();
        }
    }
}
