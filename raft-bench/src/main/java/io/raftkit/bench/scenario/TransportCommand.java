package io.raftkit.bench.scenario;

import com.sun.management.OperatingSystemMXBean;
import io.raftkit.bench.cluster.ScratchDirectory;
import io.raftkit.bench.micro.Link;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Measures AppendEntries messages with Netty alone and with RaftKit's transport alternately, so that other work on the
 * machine affects both. Prints medians over the rounds: rates, processor time of the process per message, and the ratio
 * to {@code raw} (Netty alone) in the same round.
 */
@Command(name = "transport", description = "Measures the transport beside Netty alone, in turns.")
public final class TransportCommand implements Callable<Integer> {
    private static final List<String> NAMES = List.of("raw", "heap", "kept", "raftkit");
    private static final int WARM_UP_ROUNDS = 15;
    private static final long BYTES_PER_ROUND = 200L << 20;
    private static final int MAX_MESSAGES = 200_000;
    private static final int ROUND_TRIPS = 2_000;
    private static final double MEGA = 1e6;
    private static final double NANOS = 1e9;
    private static final double NANOS_PER_MICRO = 1e3;

    private static final OperatingSystemMXBean SYSTEM =
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

    @Mixin
    private Trial trial = new Trial();

    @Parameters(index = "0", arity = "0..1", paramLabel = "ROUNDS", converter = Positive.class, description = "Rounds.")
    private int rounds = 40;

    @Parameters(
            index = "1..*",
            paramLabel = "ENTRIES",
            converter = Positive.class,
            description = "Entries in a message.")
    private int[] sizes = {1, 64, 1024};

    @Override
    public Integer call() throws Exception {
        System.out.println("| entries | line | messages/s | MB/s | CPU us/message | rate relative to raw |"
                + " round trip us | round trips relative to raw |");
        System.out.println("| --- | --- | --- | --- | --- | --- | --- | --- |");
        for (int entries : sizes) {
            compare(entries);
        }
        return 0;
    }

    private void compare(int entries) throws Exception {
        List<Link> links = new ArrayList<>();
        try (ScratchDirectory scratch = ScratchDirectory.in(ScratchDirectory.PARENT)) {
            List<Callable<Double>> turns = new ArrayList<>();
            for (String name : NAMES) {
                Link link = Link.open(name, entries, scratch.path());
                links.add(link);
                turns.addAll(measurements(link));
            }
            Turns nanos = Turns.of(trial.choose(WARM_UP_ROUNDS, 0), rounds, turns);
            for (int i = 0; i < links.size(); i++) {
                int stream = 3 * i;
                int roundTrip = stream + 2;
                System.out.printf(
                        Locale.ROOT,
                        "| %d | %s | %.0f | %.0f | %.2f | %.2f | %.1f | %.2f |%n",
                        entries,
                        NAMES.get(i),
                        NANOS / nanos.median(stream),
                        links.get(i).frameBytes() * NANOS / MEGA / nanos.median(stream),
                        nanos.median(stream + 1) / NANOS_PER_MICRO,
                        Turns.quantile(nanos.ratios(0, stream), 0.5),
                        nanos.median(roundTrip) / NANOS_PER_MICRO,
                        Turns.quantile(nanos.ratios(2, roundTrip), 0.5));
            }
        } finally {
            links.forEach(Link::close);
        }
    }

    /** Three results in nanoseconds: the time of a message in a stream, its processor time, and a round trip. */
    private static List<Callable<Double>> measurements(Link link) {
        int messages = (int) Math.min(MAX_MESSAGES, BYTES_PER_ROUND / link.frameBytes());
        AtomicLong cpuBefore = new AtomicLong();
        return List.of(
                () -> {
                    cpuBefore.set(SYSTEM.getProcessCpuTime());
                    long begin = System.nanoTime();
                    link.stream(messages);
                    return (double) (System.nanoTime() - begin) / messages;
                },
                () -> (double) (SYSTEM.getProcessCpuTime() - cpuBefore.get()) / messages,
                () -> {
                    long begin = System.nanoTime();
                    link.roundTrips(ROUND_TRIPS);
                    return (double) (System.nanoTime() - begin) / ROUND_TRIPS;
                });
    }
}
