package io.raftkit.bench.compare.measurement;

import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;

/**
 * Processor time that a measurement did not get, in percent of one core.
 *
 * <p>A hypervisor steals time for other guests, which spoils a measurement. It may also emulate the disk on the same
 * cores, which is a cost of the measurement's own syncs, and can be a third of a core. Only the first kind continues
 * when the requests stop.
 *
 * @param processes used by other processes of this machine
 * @param stolen taken by the hypervisor, for either reason
 */
public record OtherLoad(double processes, double stolen) {
    /** Above this load of other processes and guests, in percent of one core, results are not to be trusted. */
    public static final double LIMIT = 10;

    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);

    public static OtherLoad of(long processNanos, long stolenNanos, long elapsedNanos) {
        return new OtherLoad(100.0 * processNanos / elapsedNanos, 100.0 * stolenNanos / elapsedNanos);
    }

    /**
     * Estimates the processor time that other processes and other guests of the hypervisor have used. Call this right
     * after the requests have stopped; it may take a second.
     */
    public double judge() {
        return judge(OtherLoad::stolenWhileSpinning);
    }

    /**
     * Attributes stolen time to other guests only as far as it continues without requests. If the total is within
     * {@link #LIMIT} anyway, skips that slow check and counts all stolen time.
     */
    double judge(DoubleSupplier stolenWithoutRequests) {
        boolean needsProbe = stolen > 0 && processes + stolen > LIMIT;
        double guests = needsProbe ? Math.min(stolen, stolenWithoutRequests.getAsDouble()) : stolen;
        return Math.max(0, processes + guests);
    }

    /** Measures the stolen time while it keeps all cores busy, because nothing is stolen from an idle core. */
    private static double stolenWhileSpinning() {
        long before = ProcessorTime.stolenNanos();
        long begin = System.nanoTime();
        IntStream.range(1, Runtime.getRuntime().availableProcessors())
                .forEach(core -> new Thread(() -> spin(begin), "probe-" + core).start());
        spin(begin);
        return 100.0 * (ProcessorTime.stolenNanos() - before) / (System.nanoTime() - begin);
    }

    private static void spin(long begin) {
        while (System.nanoTime() - begin < PROBE_NANOS) {
            // No onSpinWait(): a hypervisor may take it as a request to run something else.
        }
    }
}
