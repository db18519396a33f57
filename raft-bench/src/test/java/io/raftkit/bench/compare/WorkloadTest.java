package io.raftkit.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.bench.cluster.Client;
import io.raftkit.bench.cluster.Leadership;
import io.raftkit.bench.cluster.LoadGenerator;
import io.raftkit.bench.compare.measurement.Scenario;
import io.raftkit.bench.compare.measurement.Setup;
import io.raftkit.bench.compare.measurement.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WorkloadTest {
    /** Of three clients, only the last gets answers. */
    @Test
    void inAClosedLoopEachClientWaitsForItsOwnAnswer() {
        List<Integer> senders = new ArrayList<>();
        List<Requester> clients = IntStream.range(0, 3)
                .<Requester>mapToObj(number -> new FutureRequester(
                        command -> {
                            senders.add(number);
                            return number == 2 ? CompletableFuture.completedFuture("") : new CompletableFuture<>();
                        },
                        key -> new CompletableFuture<>(),
                        () -> {}))
                .toList();
        Client all = Workload.of(new Scenario("", "write", 3, 3, 0, 0, 8, 1, 0, 0, Setup.PLAIN))
                .to(clients);
        LoadGenerator.ClosedLoop loop = new LoadGenerator.ClosedLoop(new Leadership(all, () -> all), 3);

        loop.fill();
        loop.completeOne();
        loop.completeOne();

        assertThat(senders).containsExactly(0, 1, 2, 2, 2);
    }
}
