package io.raftkit.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Bytes;
import io.raftkit.testkit.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client's session whose answers are held up, by the state machine or by a lock of its caller. */
@Timeout(60)
class SessionOfClientIT {
    private static final Bytes BLOCKING = Bytes.utf8("blocking");
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final CompletableFuture<Void> mayApply = new CompletableFuture<>();
    private final TestCluster<Echo> cluster =
            TestCluster.<Echo>builder(1, id -> new Blocking()).start();
    private final RaftNode node = cluster.leader();
    private final ClientPort port = ClientPort.open(node, "127.0.0.1:0");
    private final RaftClient client = RaftClient.connect("n1=127.0.0.1:" + port.port());
    private int answered;

    private final class Blocking extends Echo {
        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            if (command.equals(BLOCKING)) {
                mayApply.join();
            }
            return command;
        }
    }

    SessionOfClientIT() throws IOException {}

    @AfterEach
    void close() {
        mayApply.complete(null);
        client.close();
        port.close();
        cluster.close();
    }

    @Test
    void theSessionIsRenewedWhileItsCommandBlocksTheStateMachine() throws InterruptedException {
        Session session = Session.open(client, TIMEOUT).join();
        CompletableFuture<Bytes> answer = session.propose(BLOCKING);

        Thread.sleep(TIMEOUT.toMillis()); // the opening no longer counts

        Eventually.holds("the session is renewed", () -> !session.remaining().isZero());
        assertThat(answer).isNotDone();
    }

    @Test
    void aLoadGoesOnWhileACallbackWaitsForTheCallersMonitor() throws InterruptedException {
        Session session = Session.open(client).join();
        List<CompletableFuture<?>> answers = new ArrayList<>();
        synchronized (this) {
            for (int i = 0; i < 1_000; i++) {
                answers.add(session.proposeWhenRoom(Bytes.utf8("row")).thenRun(this::count));
            }
        }

        answers.forEach(CompletableFuture::join);
        assertThat(count()).isEqualTo(1_000);
    }

    private synchronized int count() {
        return answered++;
    }
}
