package io.raftkit.bench.micro;

import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftkit.metrics.MeterObserver;
import io.raftkit.model.NodeId;
import io.raftkit.spi.NodeObserver;
import io.raftkit.spi.NodeObserver.Request;
import io.raftkit.spi.NodeObserver.Stage;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the calls that record metrics for one commit on all three nodes. A command that is committed alone needs all
 * these calls. Commands that are committed together share them, except {@link #answer}.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(3)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
public class MetricsBenchmark {
    private static final int BYTES = 256;

    private final NodeId leader = NodeId.of("n1");
    private final List<NodeId> followers = List.of(NodeId.of("n2"), NodeId.of("n3"));
    private final NodeObserver ofLeader = observer(leader);
    private final List<NodeObserver> ofFollowers =
            followers.stream().map(MetricsBenchmark::observer).toList();
    private long nanos = 1;

    private static NodeObserver observer(NodeId node) {
        return new MeterObserver(
                node, new PrometheusMeterRegistry(PrometheusConfig.DEFAULT), Tags.of("node", node.value()));
    }

    /** A made-up duration in nanoseconds. It varies, so that the histograms use different buckets. */
    private long next() {
        nanos = nanos * 31 % 9_999_991;
        return nanos;
    }

    /** The calls for one command that is committed alone. */
    @Benchmark
    public void commit() {
        ofLeader.passed(Stage.QUEUE, leader, next());
        wrote(ofLeader);
        ofLeader.passed(Stage.LEADER_DISK, leader, next());
        for (int i = 0; i < followers.size(); i++) {
            wrote(ofFollowers.get(i));
            ofFollowers.get(i).passed(Stage.APPLY, followers.get(i), next());
            ofLeader.passed(Stage.NETWORK, followers.get(i), next());
            ofLeader.passed(Stage.FOLLOWER_DISK, followers.get(i), next());
        }
        ofLeader.passed(Stage.APPLY, leader, next());
        answer();
    }

    private void wrote(NodeObserver node) {
        node.appended(1, BYTES);
        node.synced(next());
    }

    /** The call for each further command that is committed with others. */
    @Benchmark
    public void answer() {
        ofLeader.answered(Request.COMMAND, next(), null);
    }
}
