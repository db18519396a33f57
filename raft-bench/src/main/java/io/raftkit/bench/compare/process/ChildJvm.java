package io.raftkit.bench.compare.process;

import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.OtherBuild;
import io.raftkit.bench.compare.RaftLibrary;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ObjectMapper;

/**
 * A JVM that runs one server of a cluster. The parent uses an instance, and the child's main class the static methods.
 * The child reads questions from its standard input, and sends lines to the parent through its standard output.
 */
final class ChildJvm {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Distinguishes the lines for the parent from other output, such as a garbage collection log. */
    private static final String MARK = "raft-bench says: ";

    private final String name;
    private final Process process;
    private final @Nullable File log;
    private final BlockingQueue<Line> lines;

    /**
     * A line that a child has sent.
     *
     * @param text {@code null} if the child has ended
     * @param nanos when the line arrived, a time of {@link System#nanoTime}
     */
    record Line(ChildJvm sender, @Nullable String text, long nanos) {}

    /** The work of a child. */
    interface Task {
        void run(RaftLibrary library, MemberConfig config, int argument) throws Exception;
    }

    /**
     * Starts the children of one cluster.
     *
     * @param main calls {@link #run}
     */
    record Starter(JvmLauncher launcher, RaftLibrary library, Class<?> main) {
        /** Starts a child that answers questions. Its {@link Task} gets {@code config} and {@code argument}. */
        ChildJvm start(MemberConfig config, int argument, Redirect errors) throws IOException {
            return start(config, argument, errors, new LinkedBlockingQueue<>());
        }

        /** Starts a child whose lines go to a queue, which several children may share. */
        ChildJvm start(MemberConfig config, int argument, Redirect errors, BlockingQueue<Line> lines)
                throws IOException {
            List<String> arguments = List.of(library.name(), JSON.writeValueAsString(config), String.valueOf(argument));
            Process process = launcher.command(library, main, arguments)
                    .redirectError(errors)
                    .start();
            ChildJvm child = new ChildJvm("n" + (config.self() + 1), process, errors.file(), lines);
            Thread.ofPlatform().name("output of " + child.name).daemon().start(child::readLines);
            return child;
        }
    }

    private ChildJvm(String name, Process process, @Nullable File log, BlockingQueue<Line> lines) {
        this.name = name;
        this.process = process;
        this.log = log;
        this.lines = lines;
    }

    /** A file beside the directory of a member, for its standard error. */
    static Redirect logOf(MemberConfig config) {
        return Redirect.to(new File(config.directory() + ".log"));
    }

    /** Reads continuously, so that each line has its time, and other output cannot fill the pipe. */
    private void readLines() {
        try (BufferedReader output = process.inputReader()) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                int mark = line.indexOf(MARK);
                if (mark >= 0) {
                    lines.add(new Line(this, line.substring(mark + MARK.length()), System.nanoTime()));
                }
            }
        } catch (IOException e) {
            // Killing the process closes its output, so a failed read means that the process has ended.
        }
        lines.add(new Line(this, null, System.nanoTime()));
    }

    /**
     * Asks a child that {@linkplain #answerEach answers}.
     *
     * @throws IllegalStateException if it has ended, or does not answer in time
     */
    synchronized String ask(String question, long timeoutSeconds) throws InterruptedException {
        try {
            Writer input = process.outputWriter();
            input.write(question + "\n");
            input.flush();
        } catch (IOException e) {
            throw failure("has ended");
        }
        Line answer = lines.poll(timeoutSeconds, TimeUnit.SECONDS);
        if (answer == null) {
            throw failure("has not answered for " + timeoutSeconds + " s");
        }
        if (answer.text() == null) {
            throw failure("has ended");
        }
        return answer.text();
    }

    /** An exception that names this child, and shows the end of its log if it has one. */
    IllegalStateException failure(String what) {
        try {
            return new IllegalStateException(
                    "member " + name + " " + what + (log == null ? "" : JvmLauncher.tail(log.toPath())));
        } catch (IOException e) {
            throw new UncheckedIOException("member " + name + " " + what + ", and its log is unreadable", e);
        }
    }

    Process process() {
        return process;
    }

    /** Kills the child with its descendants, and waits for them. */
    void kill() {
        JvmLauncher.kill(process.toHandle());
        process.onExit().join();
    }

    /** In the child: runs the task with the arguments of the main method, and exits. */
    static void run(String[] arguments, Task task) {
        int exit = 1;
        try {
            task.run(
                    OtherBuild.libraryOf(arguments[0]),
                    JSON.readValue(arguments[1], MemberConfig.class),
                    Integer.parseInt(arguments[2]));
            exit = 0;
        } catch (Exception | Error e) {
            e.printStackTrace(System.err);
        }
        ProcessHandle.current().children().forEach(JvmLauncher::kill);
        System.exit(exit); // some libraries leave threads running, and profilers write their files in hooks
    }

    /** In the child: sends a line to the parent. */
    static void send(String line) {
        System.out.println(MARK + line);
    }

    /** In the child: answers each question, until the parent closes the input or ends. */
    static void answerEach(UnaryOperator<String> answer) throws IOException {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            send(answer.apply(line));
        }
    }

    /** In a child that answers no questions: halts this JVM when the parent exits or is killed. */
    static void exitWithParent() {
        Thread watch = new Thread(
                () -> {
                    try {
                        System.in.readAllBytes();
                    } catch (IOException e) {
                        // The parent has ended, too.
                    }
                    Runtime.getRuntime().halt(1);
                },
                "parent watch");
        watch.setDaemon(true);
        watch.start();
    }
}
