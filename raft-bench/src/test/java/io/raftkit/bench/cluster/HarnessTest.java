package io.raftkit.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.bench.AdapterFactory;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.model.NodeId;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HarnessTest {
    private static final String HERE = "io.raftkit.bench.cluster.HarnessTest$";

    /** Has a log, and a snapshot store that cannot be opened. */
    public static final class Own implements AdapterFactory {
        final MemoryLogStore store = new MemoryLogStore();

        @Override
        public LogStore log(NodeId node, Path directory) {
            return store;
        }

        @Override
        public SnapshotStore snapshots(NodeId node, Path directory) throws IOException {
            throw new IOException("no bucket");
        }
    }

    /** Cannot be created. */
    public static final class Throwing implements AdapterFactory {
        public Throwing() {
            throw new IllegalStateException("no database");
        }
    }

    static final class Hidden implements AdapterFactory {}

    @Test
    void startThatHangsIsReportedWithItsPlaceAgainAndAgain() throws InterruptedException {
        BlockingQueue<Throwable> places = new LinkedBlockingQueue<>();

        StartWatch watch = new StartWatch(Duration.ofMillis(1), places::add);
        List<Throwable> reported = List.of(places.take(), places.take());
        watch.close();

        assertThat(reported).allSatisfy(place -> assertThat(place).hasStackTraceContaining("startThatHangsIsReported"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        LOG       | com.example.None | expected mapdb, memory, or the name of an AdapterFactory on the class path
        SNAPSHOTS | netty            | cannot use netty as snapshots: expected file, memory,
        LOG       | java.lang.Object | does not implement io.raftkit.bench.AdapterFactory
        STATE     | java.lang.Math   | does not implement io.raftkit.bench.AdapterFactory
        STATE     | $Own             | does not override stateMachine(..)
        LOG       | $Throwing        | its constructor threw java.lang.IllegalStateException: no database
        LOG       | $Hidden          | must be public
        """)
    void wrongNameIsExplained(AdapterKind kind, String name, String message) {
        assertThatThrownBy(() -> kind.factory(name.replace("$", HERE)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    @Test
    void oneInstanceServesAllItsKindsAndItsFailureIsReported(@TempDir Path directory) {
        Adapters adapters = Adapters.named(HERE + "Own", HERE + "Own", "memory", "counter");

        assertThat(adapters.log()).isInstanceOf(Own.class).isSameAs(adapters.snapshots());
        assertThatThrownBy(() -> LocalCluster.ofOne(directory, adapters, LocalCluster.CONFIG))
                .hasMessage("no bucket");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 4, 9})
    void sendsEachRequestOnce(int count) {
        List<Long> sent = new ArrayList<>();

        LoadGenerator.sendEach(
                (number, completion) -> {
                    sent.add(number);
                    completion.done(null);
                },
                count,
                4);

        assertThat(sent).isEqualTo(LongStream.range(0, count).boxed().toList());
    }

    @Test
    void failedRequestIsRepeatedAndCountsOnce() {
        Client next = (number, completion) -> completion.done(null);
        Client deposed = (number, completion) -> completion.done(new IllegalStateException("not leader"));
        LoadGenerator.ClosedLoop loop = new LoadGenerator.ClosedLoop(new Leadership(deposed, () -> next), 4);

        loop.fill();
        loop.completeOne();
        loop.drain();

        assertThat(loop.completed()).isEqualTo(5);
    }
}
