package io.raftkit.testkit.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A JVM that uses a store until a contract test kills it. Its {@link #report} messages share standard output with the
 * store's own logging, so each has a marker string at both ends, and is written in one call.
 */
final class ChildProcess implements AutoCloseable {
    private static final int KILLS = 30;
    private static final int TIMEOUT_SECONDS = 120;
    private static final String MARK = "~raftkit~";
    private static final Pattern REPORT = Pattern.compile(MARK + "(.*)" + MARK);
    private static final FileOutputStream PARENT = new FileOutputStream(FileDescriptor.out);

    /** Excludes agents, debuggers and JMX, whose ports and files the test's JVM holds, and the size of the heap. */
    private static final Pattern INHERITED =
            Pattern.compile("-D(?!com\\.sun\\.management)|--add-opens=|--add-exports=|--enable-");

    /** The code that a child process runs. Needs a constructor without arguments, and {@code run} must never return. */
    interface Program {
        void run(RunnerCheck contract, Path directory, int number) throws Exception;
    }

    private final Process process;
    private final BufferedReader output;
    private final Path errors;
    private volatile boolean isKilled;

    /** Starts a child, which is killed at the latest after {@link #TIMEOUT_SECONDS}. */
    ChildProcess(Class<? extends Program> program, RunnerCheck contract, Path directory, int number)
            throws IOException {
        errors = directory.resolveSibling("errors");
        Path options = Files.write(directory.resolveSibling("jvm-options"), inheritedOptions());
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+IgnoreUnrecognizedVMOptions",
                        "-XX:TieredStopAtLevel=1", // starts faster; the child lives for less than a second
                        "@" + options,
                        "-cp",
                        System.getProperty("java.class.path"),
                        ChildProcess.class.getName(),
                        program.getName(),
                        contract.getClass().getName(),
                        directory.toString(),
                        String.valueOf(number))
                .redirectError(errors.toFile())
                .start();
        output = process.inputReader(UTF_8);
        CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS, Runnable::run)
                .execute(process.toHandle()::destroyForcibly);
    }

    /** This JVM's options that a store may need, as an argument file: a Windows command line would lose quotes. */
    private static byte[] inheritedOptions() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> INHERITED.matcher(option).lookingAt())
                .map(option -> option.replace("\\", "\\\\").replace("\"", "\\\""))
                .map(option -> '"' + option.replace("\n", "\\n").replace("\r", "\\r") + "\"\n")
                .collect(Collectors.joining())
                .getBytes(Charset.forName(System.getProperty("native.encoding")));
    }

    /** How many times a test kills a child process at a random moment: the property {@code raftkit.kills}, or 30. */
    static int kills() {
        return Integer.getInteger("raftkit.kills", KILLS);
    }

    /** Waits for the first value that the child sends with {@link #report}. */
    String firstReport() throws IOException {
        Optional<String> report = nextReport();
        if (report.isEmpty()) {
            throw failure("the child process opens its store within " + TIMEOUT_SECONDS + " s");
        }
        return report.get();
    }

    /**
     * Kills the child after {@code micros} microseconds, and returns its last {@link #report}; empty if it sent no new
     * one.
     */
    Optional<String> killAfter(int micros) throws IOException {
        CompletableFuture.delayedExecutor(micros, TimeUnit.MICROSECONDS, Runnable::run)
                .execute(() -> {
                    isKilled = true;
                    process.toHandle().destroyForcibly(); // Process.destroyForcibly would discard the unread output
                });
        Optional<String> last = Optional.empty();
        for (Optional<String> next = nextReport(); next.isPresent(); next = nextReport()) {
            last = next;
        }
        if (!isKilled) {
            throw failure("the child process runs until it is killed");
        }
        return last;
    }

    boolean isAlive() {
        return process.isAlive();
    }

    private Optional<String> nextReport() throws IOException {
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            Matcher report = REPORT.matcher(line);
            if (report.find()) {
                return Optional.of(report.group(1));
            }
        }
        return Optional.empty();
    }

    private AssertionError failure(String expected) throws IOException {
        return new AssertionError(
                "Expected that " + expected + ". Its errors: " + new String(Files.readAllBytes(errors), UTF_8));
    }

    /** Kills the child, and waits for its end. */
    @Override
    public void close() {
        try {
            process.destroyForcibly().waitFor();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** In the child: sends a value to the test. */
    static void report(Object value) {
        try {
            PARENT.write((MARK + value + MARK + "\n").getBytes(UTF_8));
        } catch (IOException testHasEnded) {
            Runtime.getRuntime().halt(1);
        }
    }

    /**
     * In the child: blocks until it is killed or the test's JVM ends, and keeps the garbage collector from closing the
     * store's files.
     */
    static void awaitKill(Object store) throws IOException {
        try (InputStream openUntilTheTestEnds = new FileInputStream(FileDescriptor.in)) {
            openUntilTheTestEnds.transferTo(OutputStream.nullOutputStream());
        } finally {
            Reference.reachabilityFence(store);
            Runtime.getRuntime().halt(1);
        }
    }

    /** The child's entry point. The arguments are the program class, the contract class, the directory and a number. */
    public static void main(String[] arguments) throws Exception {
        ThreadGroup printer = Thread.currentThread().getThreadGroup();
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            printer.uncaughtException(thread, failure);
            Runtime.getRuntime().halt(1); // threads of the store could keep the process alive
        });
        RunnerCheck contract = (RunnerCheck) create(arguments[1]);
        ((Program) create(arguments[0])).run(contract, Path.of(arguments[2]), Integer.parseInt(arguments[3]));
    }

    private static Object create(String className) throws ReflectiveOperationException {
        var constructor = Class.forName(className).getDeclaredConstructor();
        constructor.setAccessible(true);
        return constructor.newInstance();
    }
}
