package io.raftkit.system.steady;

import io.raftkit.examples.Jvm;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.NodeId;
import io.raftkit.system.steady.ObservedServer.Request;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The process of an {@link ObservedServer}, with the samples of its resources. */
final class ServerProcess {
    final NodeId id;
    final Path log;

    private final ProcessBuilder command;
    private final List<List<Long>> samples = new ArrayList<>();
    private Process process;

    ServerProcess(NodeId id, Path root, List<String> flags) throws IOException {
        this.id = id;
        this.log = root.resolve(id + ".log");
        // With a dead ratio of 0, a full collection leaves only live objects.
        List<String> line = Jvm.command(
                ObservedServer.class,
                "-Xmx128m",
                "-XX:MarkSweepDeadRatio=0",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+DisplayVMOutputToStderr");
        line.add(root.resolve(id.value()).toString());
        line.addAll(flags);
        command = new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
        process = command.start();
    }

    void kill() {
        process.destroyForcibly().onExit().join();
    }

    void restart() throws IOException {
        process = command.start();
    }

    String ask(Request request) {
        BufferedReader answers = process.inputReader();
        try {
            process.outputWriter().append(request + "\n").flush();
            Eventually.holds("an answer of " + id + " to " + request, () -> !process.isAlive() || answers.ready());
            return Optional.ofNullable(answers.readLine()).orElseThrow(EOFException::new);
        } catch (IOException e) {
            throw new AssertionError(id + " has ended, see " + log, e);
        }
    }

    void awaitApplied(long index) {
        Eventually.holds(id + " has applied entry " + index, () -> Long.parseLong(ask(Request.APPLIED)) >= index);
    }

    /** The alarms since the last call, such as {@code n3 BEHIND: reason}. */
    Stream<String> takeAlarms() {
        return Stream.of(ask(Request.ALARMS).split("\t", -1))
                .filter(alarm -> !alarm.isEmpty())
                .map(alarm -> id + " " + alarm);
    }

    void sample() {
        samples.add(
                Stream.of(ask(Request.USAGE).split(" ", -1)).map(Long::valueOf).toList());
    }

    String lastSample() {
        return id + " " + samples.get(samples.size() - 1);
    }

    Series series(Resource resource) {
        int column = List.of(Resource.values()).indexOf(resource);
        return new Series(samples.stream().map(sample -> sample.get(column)).toList());
    }
}
