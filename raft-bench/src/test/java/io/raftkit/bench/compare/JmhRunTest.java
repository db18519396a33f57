package io.raftkit.bench.compare;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.CommandLineOptions;

class JmhRunTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ClusterBenchmark -t 2           | cannot run on 2 threads: for more load, raise -p outstanding
        Cluster Codec -tg 3             | ClusterBenchmark.requests cannot run on 3 threads
        LogAppendBenchmark.append$ -t 2 | -p batch
        appendLatency -t 2              | -p batch
        DurableAppendBenchmark -t 2     | -p batch
        TransportBenchmark -t 2         | -p entries
        RestartBenchmark -t 2           | only one thread
        OpenLogBenchmark -t 2           | OpenLogBenchmark.open cannot
        OpenStateBenchmark -t 2         | only one thread
        """)
    void threadsAreRefusedWhereTheyCannotWork(String line, String message) {
        assertThatThrownBy(() -> check(line)).isInstanceOf(UsageException.class).hasMessageContaining(message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ".* -t 1",
                "Apply Codec CoreStep Entry Metrics Snapshot OpenLogBenchmark.read -t 2",
                "Cluster Codec -e Cluster -t max"
            })
    void threadsAreAcceptedElsewhere(String line) {
        assertThatCode(() -> check(line)).doesNotThrowAnyException();
    }

    @Test
    void unknownParameterIsRefusedWithTheKnownOnes() {
        assertThatThrownBy(() -> check("ClusterBenchmark -p ports=memory"))
                .isInstanceOf(UsageException.class)
                .hasMessageContainingAll("no parameter ports", "log", "snapshots", "transport");
    }

    private static void check(String line) throws CommandLineOptionException {
        String[] arguments = line.split(" ");
        JmhRun.checkParameters(new CommandLineOptions(arguments), arguments);
    }
}
