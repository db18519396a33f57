package io.raftkit.bench.compare.process;

import io.raftkit.bench.cluster.ScratchDirectory;
import io.raftkit.bench.compare.OtherBuild;
import io.raftkit.bench.compare.RaftLibrary;
import io.raftkit.bench.compare.measurement.Measurement;
import io.raftkit.bench.compare.measurement.Scenario;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Starts the JVMs that run the libraries, all with the same options.
 *
 * @param directory parent of the directories in which the libraries keep their data
 * @param options heap size, garbage collector, and the user's own options
 */
public record JvmLauncher(Path directory, List<String> options) {
    /** The program that runs this JVM. */
    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private static final long KILL_SECONDS = 10;

    /** Lines of a failed JVM's output that the result shows. */
    private static final int LOG_LINES = 50;

    /** Measures scenarios in new JVMs with an empty directory. If one fails, each result has the reason. */
    public List<Measurement> measure(List<Scenario> scenarios, int round) throws IOException, InterruptedException {
        return measureInTurns(List.of(scenarios), round);
    }

    /**
     * Starts and warms up one contender (a measured library) after the other, and then lets them alternate, one
     * measurement window each. The order is fixed, so that all rest equally long between their windows. If one
     * contender fails, the others continue.
     *
     * @param contenders the scenarios of each contender
     */
    public List<Measurement> measureInTurns(List<List<Scenario>> contenders, int round)
            throws IOException, InterruptedException {
        boolean takesTurns = contenders.size() > 1;
        List<RunningContender> started = new ArrayList<>();
        try (ScratchDirectory scratch = ScratchDirectory.in(directory.toString())) {
            try {
                for (List<Scenario> scenarios : contenders) {
                    RunningContender contender =
                            new RunningContender(scenarios, Files.createTempDirectory(scratch.path(), "contender-"));
                    started.add(contender);
                    if (takesTurns) {
                        System.out.println("warming up " + scenarios.getFirst().contender());
                    }
                    contender.start(this, takesTurns);
                    contender.takeTurn();
                    contender.awaitIdle();
                }
                for (int turn = 1; started.stream().anyMatch(RunningContender::isRunning); turn++) {
                    System.out.println("turn " + turn);
                    for (RunningContender contender : started) {
                        contender.takeTurn();
                        contender.awaitIdle();
                    }
                }
                List<Measurement> results = new ArrayList<>();
                for (RunningContender contender : started) {
                    results.addAll(contender.results(round));
                }
                return results;
            } finally {
                started.forEach(RunningContender::close);
            }
        }
    }

    JvmLauncher withOption(String option) {
        return new JvmLauncher(
                directory, Stream.concat(options.stream(), Stream.of(option)).toList());
    }

    /** Kills a process after its descendants, and waits for them, so that none writes to a deleted directory. */
    static void kill(ProcessHandle process) {
        if (process.isAlive()) {
            process.children().forEach(JvmLauncher::kill);
            process.destroyForcibly();
            process.onExit()
                    .completeOnTimeout(process, KILL_SECONDS, TimeUnit.SECONDS)
                    .join();
        }
    }

    ProcessBuilder command(RaftLibrary library, Class<?> main, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(JAVA);
        command.addAll(options);
        command.addAll(library.jvmOptions());
        List<String> classPath = new ArrayList<>(library.classPath());
        if (!(library instanceof OtherBuild)) {
            classPath.add(System.getProperty("java.class.path"));
        }
        command.addAll(List.of("-cp", String.join(File.pathSeparator, classPath), main.getName()));
        command.addAll(arguments);
        return new ProcessBuilder(command);
    }

    static String tail(Path log) throws IOException {
        List<String> lines = Files.readAllLines(log);
        return ":\n" + String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
    }
}
