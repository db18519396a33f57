package io.raftkit.bench.scenario;

import io.raftkit.bench.cluster.Leadership;
import io.raftkit.bench.cluster.LoadGenerator;
import io.raftkit.bench.cluster.LoadGenerator.Window;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * Results of alternatives that were each measured once per round, so that changes of the machine's speed affect all of
 * them.
 *
 * @param results for each alternative, its result in each round
 */
record Turns(List<double[]> results) {
    private static final double NANOS = 1e9;

    static Turns of(int warmUps, int rounds, List<Callable<Double>> alternatives) throws Exception {
        List<double[]> results =
                alternatives.stream().map(each -> new double[rounds]).toList();
        for (int round = -warmUps; round < rounds; round++) {
            for (int i = 0; i < alternatives.size(); i++) {
                results.get(i)[Math.max(0, round)] = alternatives.get(i).call();
            }
        }
        return new Turns(results);
    }

    /**
     * A measurement that keeps {@code concurrent} requests in flight for {@code millis}, and returns the completed
     * requests a second.
     */
    static Callable<Double> closedLoop(Leadership leadership, int concurrent, long millis) {
        LoadGenerator load = new LoadGenerator.ClosedLoop(leadership, concurrent);
        return () -> {
            long begun = System.nanoTime();
            long before = load.completed();
            load.run(Window.startingNow(0, millis));
            return (load.completed() - before) * NANOS / (System.nanoTime() - begun);
        };
    }

    double median(int alternative) {
        return quantile(results.get(alternative), 0.5);
    }

    /** For each round, the result of one alternative divided by that of another. */
    double[] ratios(int numerator, int denominator) {
        double[] ratios = results.get(numerator).clone();
        Arrays.setAll(ratios, round -> ratios[round] / results.get(denominator)[round]);
        return ratios;
    }

    static double quantile(double[] values, double part) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        return sorted[Math.min(sorted.length - 1, (int) (part * sorted.length))];
    }
}
