package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.ManualLoop;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.EventLoops;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When a node commits a state on disk, and how far it runs ahead of a commit. In virtual time. */
class StateCommitTimingTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final VirtualCluster cluster = new VirtualCluster();
    private final ManualLoop commits = new ManualLoop();
    private final Counter counter = new Counter();

    private static final class Counter implements DurableStateMachine {
        private Duration interval = Duration.ofMinutes(1);
        private boolean isDiskFull;
        private int count;
        private int begun;
        private int durable;
        private int stepsLeft;

        @Override
        public Duration commitInterval() {
            return interval;
        }

        @Override
        public boolean isBacklogFull() {
            return count - begun >= 2;
        }

        @Override
        public Bytes position() {
            return Bytes.EMPTY;
        }

        @Override
        public Commit commit(Bytes position) {
            int committed = count;
            begun = count;
            return new Commit() {
                @Override
                public void finish() throws IOException {
                    if (isDiskFull) {
                        throw new IOException("the disk is full");
                    }
                    durable = committed;
                    stepsLeft--;
                }

                @Override
                public boolean leavesWork() {
                    return stepsLeft > 0;
                }
            };
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            count++;
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.utf8(String.valueOf(count));
        }

        @Override
        public Capture capture() {
            return Bytes.EMPTY::writeTo;
        }

        @Override
        public void restore(InputStream source) {}
    }

    /** Commits finish only when the test runs them. */
    private final class Loops implements EventLoops {
        @Override
        public EventLoop open(String name) {
            return name.endsWith("-commit") ? commits : cluster.loop;
        }

        @Override
        public void await(CompletionStage<?> stage, Duration most) {
            cluster.loop.run();
            commits.runAll();
            cluster.loop.await(stage, most);
        }

        @Override
        public void close() {}
    }

    private RaftNode start() {
        RaftNode node = cluster.start(
                "n1",
                builder -> builder.members(List.of(VirtualCluster.endpoint("n1")))
                        .loops(new Loops())
                        .stateMachine(counter));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(2));
        cluster.get(node.propose(Bytes.utf8("first")));
        return node;
    }

    private void passAndFinish(Duration time) {
        cluster.pass(time);
        commits.runAll();
        cluster.loop.run();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void theStateMachineChoosesTheIntervalButAFailedCommitIsRepeatedSoon() {
        start();
        passAndFinish(SECOND.multipliedBy(50));
        assertThat(counter.begun).isZero();
        counter.isDiskFull = true;
        passAndFinish(SECOND.multipliedBy(10));
        assertThat(counter.begun).isOne();
        counter.isDiskFull = false;
        passAndFinish(SECOND.multipliedBy(6));
        assertThat(counter.durable).isOne();
    }

    @Test
    void anIdleNodeCommitsUntilNoWorkIsLeft() {
        start();
        counter.stepsLeft = 3;
        cluster.pass(counter.interval);
        for (int i = 0; i < 5; i++) {
            passAndFinish(Duration.ZERO);
        }

        assertThat(counter.stepsLeft).isZero();
    }

    @Test
    void anIntervalMustBePositive() {
        counter.interval = Duration.ZERO;
        assertThatThrownBy(this::start).hasMessageContaining("commitInterval()");
    }

    @Test
    void aFullBacklogPausesCommandsButNotQueriesUntilTheCommitHasFinished() {
        RaftNode node = start();
        cluster.pass(counter.interval);
        cluster.get(node.propose(Bytes.utf8("second")));
        cluster.get(node.propose(Bytes.utf8("third")));
        CompletableFuture<?> fourth = node.propose(Bytes.utf8("fourth"));
        cluster.pass(SECOND);
        assertThat(cluster.text(node.query(Bytes.EMPTY, Consistency.LOCAL))).isEqualTo("3");

        passAndFinish(Duration.ZERO);
        cluster.get(fourth);
        assertThat(counter.begun).isEqualTo(3);
    }
}
