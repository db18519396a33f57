package io.raftkit.system.planted;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs seeds on two threads until enough of them find a bug. The result does not depend on the speed of the threads.
 */
final class SeedSearch implements AutoCloseable {
    /** A seed and the property that it found violated. */
    record Finding(long seed, String property) {}

    private static final int THREADS = 2;
    private static final Pattern PROPERTY = Pattern.compile("property: (.+)");

    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);

    /**
     * Returns the first findings among {@code seeds} seeds.
     *
     * @param simulation runs a seed
     * @param wanted number of findings after which the search ends
     * @throws AssertionError if a run fails without a violated property
     */
    List<Finding> search(LongConsumer simulation, long from, long seeds, int wanted) throws InterruptedException {
        NavigableMap<Long, Finding> found = new ConcurrentSkipListMap<>();
        AtomicLong next = new AtomicLong(from);
        Callable<Void> searcher = () -> {
            for (long seed = next.getAndIncrement(); seed < from + seeds; seed = next.getAndIncrement()) {
                if (found.size() >= wanted) {
                    break;
                }
                run(simulation, seed).ifPresent(finding -> found.put(finding.seed, finding));
            }
            return null;
        };
        List<Future<Void>> searches = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            searches.add(threads.submit(searcher));
        }
        for (Future<Void> each : searches) {
            await(each);
        }
        return found.values().stream().limit(wanted).toList();
    }

    private static void await(Future<Void> searcher) throws InterruptedException {
        try {
            searcher.get();
        } catch (ExecutionException e) {
            throw new AssertionError("the search failed: " + e.getCause(), e.getCause());
        }
    }

    /** Runs a seed and returns its finding. */
    static Optional<Finding> run(LongConsumer simulation, long seed) {
        try {
            simulation.accept(seed);
            return Optional.empty();
        } catch (AssertionError failure) {
            return Optional.of(new Finding(seed, property(failure)));
        }
    }

    /**
     * Only a failed check is a finding. Any other exception, such as a linkage error, means that the patched classes
     * are broken.
     */
    private static String property(AssertionError failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            boolean isCheck = cause instanceof AssertionError
                    || cause.getClass() == IllegalStateException.class
                    || cause.getClass() == IllegalArgumentException.class
                    || cause instanceof IOException
                    || cause.getClass().getName().startsWith("io.raftkit.error.");
            if (!isCheck) {
                throw new IllegalStateException("the patched classes are broken", failure);
            }
        }
        Matcher matcher = PROPERTY.matcher(Objects.requireNonNullElse(failure.getMessage(), ""));
        if (!matcher.find()) {
            throw new IllegalStateException("the failure does not name a property", failure);
        }
        return matcher.group(1);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
