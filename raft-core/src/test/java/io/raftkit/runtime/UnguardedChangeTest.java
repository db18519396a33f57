package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.Protocol;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Version 2 raises a price from 10 to 11, and is rolled out under traffic. */
class UnguardedChangeTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final Protocol<String, String, String> PROTOCOL = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);

    private final VirtualCluster cluster = new VirtualCluster();
    private boolean doResultsVary;
    private boolean compares = true;
    private boolean doCapturesFail;

    /** What happens while a node writes its next capture. */
    private final Map<String, Runnable> duringWrite = new HashMap<>();

    @BeforeEach
    void startVersionOne() {
        IDS.forEach(id -> start(id, 1, true));
        cluster.pass(Duration.ofSeconds(5));
        sell(10);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void start(String id, int version, boolean isGuarded) {
        cluster.start(
                id,
                node -> node.members(IDS.stream().map(VirtualCluster::endpoint).toList())
                        .applicationVersion(version)
                        .config(RaftConfig.builder().compareReplicas(compares).build())
                        .stateMachine(PROTOCOL.stateMachine(new DeclaredStateMachine<String, String, String, Long>(0L) {
                            @Override
                            public String apply(ApplyContext context, String command) {
                                setState(state()
                                        + ((isGuarded ? context.applicationVersion() : version) >= 2 ? 11 : 10));
                                return "sold by version " + version + (doResultsVary ? " at " + id : "");
                            }

                            @Override
                            public String query(String any) {
                                return "" + state();
                            }

                            @Override
                            public Capture capture() {
                                Capture capture = super.capture();
                                return target -> {
                                    if (doCapturesFail) {
                                        throw new IOException("this state cannot be written");
                                    }
                                    Optional.ofNullable(duringWrite.remove(id)).ifPresent(Runnable::run);
                                    capture.writeTo(target);
                                };
                            }
                        })));
    }

    private void deploy(String id, int version, boolean isGuarded) {
        cluster.stop(id);
        cluster.pass(Duration.ofSeconds(1));
        sell(3);
        start(id, version, isGuarded);
    }

    private void sell(int seats) {
        for (int i = 0; i < seats; i++) {
            var _ = cluster.leader().propose(PROTOCOL.command("seat"));
            cluster.pass(Duration.ofMillis(100));
        }
    }

    private int activeVersion() {
        return cluster.leader().status().configuration().levels().application();
    }

    private void assertHealthyAndEqual() {
        cluster.pass(Duration.ofSeconds(5));
        assertThat(IDS).map(id -> cluster.node(id).health().reason()).containsOnly("");
        assertThat(IDS.stream()
                        .map(id -> cluster.get(cluster.node(id).query(Bytes.EMPTY)))
                        .distinct())
                .hasSize(1);
    }

    @Test
    void theFirstNodeIsNeverReadyAndWithholdsTheVersionUntilItIsRebuilt() {
        deploy("n1", 2, false);
        for (int i = 0; i < 50; i++) {
            sell(1);
            assertThat(cluster.node("n1").health().isReady()).isFalse();
        }
        assertThat(cluster.node("n1").health().reason())
                .contains("context.applicationVersion() >= 2", "member rebuild n1", "member accept n1");
        cluster.get(cluster.node("n1").snapshot());

        for (String id : IDS) {
            deploy(id, 2, true);
            sell(40);
        }
        assertThat(activeVersion()).isEqualTo(1);

        cluster.get(cluster.node("n1").rebuildState());
        assertHealthyAndEqual();
        assertThat(activeVersion()).isEqualTo(2);
    }

    @Test
    void aChangeThatShowsLaterIsFoundAndARollbackEndsTheAlarm() {
        cluster.get(cluster.node("n3").snapshot());
        cluster.stop("n3");
        start("n3", 2, false);
        assertHealthyAndEqual();

        sell(1);
        cluster.pass(Duration.ofSeconds(3));
        assertThat(cluster.node("n3").health().reason()).contains("n3 is outvoted");

        deploy("n3", 1, true);
        assertHealthyAndEqual();
    }

    @Test
    void resultsThatVaryHarmlesslyDoNotHideTheChange() {
        doResultsVary = true;
        sell(200);

        deploy("n1", 2, false);
        sell(50);

        assertThat(cluster.node("n1").health().reason()).contains("context.applicationVersion() >= 2");
        assertThat(List.of("n2", "n3")).allMatch(id -> cluster.node(id).health().isReady());
    }

    @Test
    void anAcceptedStateIsNotOutvotedAgain() {
        deploy("n1", 2, false);
        cluster.await(() -> cluster.node("n1").health().reason().contains("is outvoted"));

        cluster.get(cluster.node("n1").acceptState());
        sell(50);

        assertThat(cluster.node("n1").health().isReady()).isTrue();
    }

    @Test
    void anAcceptedStateIsStillReportedButNotOutvotedAfterARestart() {
        deploy("n1", 2, false);
        cluster.await(() -> cluster.node("n1").health().reason().contains("is outvoted"));
        cluster.get(cluster.node("n1").acceptState());

        deploy("n1", 2, false);
        sell(50);

        assertThat(cluster.node("n1").health().isReady()).isTrue();
        assertThat(cluster.node("n1").health().reason()).contains("--from n1");
    }

    @Test
    void aGuardedChangeWithOtherResultsPasses() {
        for (String id : IDS) {
            deploy(id, 2, true);
            sell(40);
            assertThat(cluster.node(id).health().reason()).isEmpty();
        }

        assertHealthyAndEqual();
        assertThat(activeVersion()).isEqualTo(2);
    }

    /** For how many seconds n1 is not ready while these members write snapshots that take so long. */
    private int unreadyDuringSnapshots(String writers, int seconds) {
        AtomicInteger unready = new AtomicInteger();
        Runnable next = () -> {
            for (int i = 0; i < seconds; i++) {
                cluster.pass(Duration.ofSeconds(1));
                unready.addAndGet(cluster.node("n1").health().isReady() ? 0 : 1);
            }
        };
        cluster.await(() -> cluster.node("n1").status().lastApplied()
                >= cluster.leader().status().commitIndex());
        for (String id : writers.split(" ", -1)) {
            duringWrite.put(id, next);
            next = () -> cluster.get(cluster.node(id).snapshot());
        }
        next.run();
        return unready.get();
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", "n2 n3"})
    void readinessWaitsForAVerdictThatSnapshotsDelay(String writers) {
        deploy("n1", 2, false);

        assertThat(unreadyDuringSnapshots(writers, 90)).isEqualTo(90);

        cluster.await(() -> {
            assertThat(cluster.node("n1").health().isReady()).isFalse();
            return cluster.node("n1").health().reason().contains("is outvoted");
        });
    }

    @ParameterizedTest
    @CsvSource({"n2, 3", "n2 n3, 241"})
    void aGuardedChangeWaitsForOneEqualHashAndNotForEver(String writers, int maxSeconds) {
        deploy("n1", 2, true);

        assertThat(unreadyDuringSnapshots(writers, maxSeconds + 5)).isLessThanOrEqualTo(maxSeconds);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readinessDoesNotWaitForAVerdictThatCannotCome(boolean becauseCapturesFail) {
        compares = becauseCapturesFail;
        for (String id : List.of("n2", "n3")) {
            deploy(id, 1, true);
            sell(10);
        }
        compares = true;
        deploy("n1", 2, true);
        doCapturesFail = becauseCapturesFail;

        sell(40);

        assertThat(cluster.node("n1").health().reason()).isEmpty();
    }
}
