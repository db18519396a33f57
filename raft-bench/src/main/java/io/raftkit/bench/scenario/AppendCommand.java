package io.raftkit.bench.scenario;

import io.raftkit.bench.cluster.Samples;
import io.raftkit.bench.cluster.ScratchDirectory;
import io.raftkit.bench.micro.AppendTarget;
import io.raftkit.model.Bytes;
import io.raftkit.model.LogId;
import io.raftkit.spi.LogWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Writes the same batches to each {@link AppendTarget} in alternation, so that other work on the machine affects all of
 * them. Prints medians: the time of a write, and the speed relative to the plain file's write of the same round.
 */
@Command(name = "append", description = "Measures durable appends of log stores beside a plain file, in turns.")
public final class AppendCommand implements Callable<Integer> {
    private static final List<String> TARGETS = List.of("file", "store", "mapped", "tree");
    private static final int[] BATCHES = {1, 16, 64, 256, 1024};
    private static final int[] SIZES = {256, 1024};
    private static final int WARM_UP_ROUNDS = 50;

    /**
     * Warm-up rounds, in which the JIT compiles most of the code. Without them, the first results would be too slow.
     */
    private static final int COMPILATION_ROUNDS = 1000;

    @Mixin
    private Trial trial = new Trial();

    @Parameters(index = "0", arity = "0..1", paramLabel = "DIR", description = "Parent directory of the data.")
    private String dir = ScratchDirectory.PARENT;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "ROUNDS",
            converter = Positive.class,
            description = "Writes for each result.")
    private int rounds = 300;

    @Override
    public Integer call() throws Exception {
        var unused = measure(SIZES[0], BATCHES[1], trial.choose(COMPILATION_ROUNDS, 1));
        System.out.println("| payload | batch | target | median us/write | entries/s | speed relative to file |");
        System.out.println("| --- | --- | --- | --- | --- | --- |");
        for (int size : SIZES) {
            for (int batch : BATCHES) {
                Turns nanos = measure(size, batch, rounds);
                for (int i = 0; i < TARGETS.size(); i++) {
                    System.out.printf(
                            Locale.ROOT,
                            "| %d | %d | %s | %.0f | %.0f | %.2f |%n",
                            size,
                            batch,
                            TARGETS.get(i),
                            nanos.median(i) / 1e3,
                            batch * 1e9 / nanos.median(i),
                            Turns.quantile(nanos.ratios(0, i), 0.5));
                }
            }
        }
        return 0;
    }

    private Turns measure(int size, int batch, int count) throws Exception {
        List<Bytes> commands = Samples.commands(size);
        List<AppendTarget> targets = new ArrayList<>();
        try (ScratchDirectory scratch = ScratchDirectory.in(dir)) {
            try {
                List<Callable<Double>> writes = new ArrayList<>();
                for (String name : TARGETS) {
                    AppendTarget target = AppendTarget.open(name, scratch.path());
                    targets.add(target);
                    AtomicLong last = new AtomicLong();
                    writes.add(() -> {
                        LogWrite write = LogWrite.append(
                                Samples.entriesAfter(new LogId(1, last.getAndAdd(batch)), batch, commands));
                        long begin = System.nanoTime();
                        target.append(write);
                        return (double) (System.nanoTime() - begin);
                    });
                }
                return Turns.of(trial.choose(WARM_UP_ROUNDS, 0), count, writes);
            } finally {
                for (AppendTarget target : targets) {
                    target.close();
                }
            }
        }
    }
}
