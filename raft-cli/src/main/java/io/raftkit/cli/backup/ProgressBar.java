package io.raftkit.cli.backup;

import io.raftkit.model.LogId;
import io.raftkit.model.SnapshotProgress;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Ansi;

/** A progress bar in one line of a terminal. Without a terminal it prints nothing. */
final class ProgressBar {
    private static final int COLUMNS = 30;
    private static final long UPDATE_NANOS = 100_000_000;
    private static final double NANOS = 1e9;
    private static final double MIB = 1 << 20;
    private static final int LINE_COLUMNS = 79;

    private final @Nullable PrintStream terminal;
    private final LongSupplier nanoTime;
    private final long totalBytes;
    private final long start;
    private long shown;

    ProgressBar(@Nullable PrintStream terminal, LongSupplier nanoTime, long totalBytes) {
        this.terminal = terminal;
        this.nanoTime = nanoTime;
        this.totalBytes = totalBytes;
        this.start = nanoTime.getAsLong();
        this.shown = start - UPDATE_NANOS;
    }

    /** A bar on standard error. It prints nothing unless picocli detects an ANSI terminal. */
    static ProgressBar onTerminal(long totalBytes) {
        return new ProgressBar(Ansi.AUTO.enabled() ? System.err : null, System::nanoTime, totalBytes);
    }

    /** Shows the progress, at most ten times a second. */
    void update(long doneBytes) {
        long now = nanoTime.getAsLong();
        if (terminal != null && now - shown >= UPDATE_NANOS) {
            shown = now;
            show(line(doneBytes, now));
        }
    }

    /** Shows a text in place of the bar. */
    void show(String line) {
        if (terminal != null) {
            terminal.print('\r' + padded(line));
            terminal.flush();
        }
    }

    private String line(long doneBytes, long now) {
        long rate = (long) (doneBytes * NANOS / Math.max(1, now - start));
        SnapshotProgress progress =
                new SnapshotProgress(SnapshotProgress.Activity.TAKING, null, LogId.ZERO, doneBytes, totalBytes, rate);
        double part = totalBytes == 0 ? 1 : (double) doneBytes / totalBytes;
        int filled = (int) (part * COLUMNS);
        return String.format(
                Locale.ROOT,
                "[%s%s] %3.0f %%  %.1f of %.1f MiB  %.1f MiB/s  %d s left",
                "#".repeat(filled),
                " ".repeat(COLUMNS - filled),
                part * 100,
                doneBytes / MIB,
                totalBytes / MIB,
                rate / MIB,
                progress.remaining().orElse(Duration.ZERO).toSeconds());
    }

    /** Clears the line. */
    void clear() {
        if (terminal != null) {
            terminal.print('\r' + padded("") + '\r');
            terminal.flush();
        }
    }

    private static String padded(String line) {
        return line + " ".repeat(Math.max(0, LINE_COLUMNS - line.length()));
    }
}
