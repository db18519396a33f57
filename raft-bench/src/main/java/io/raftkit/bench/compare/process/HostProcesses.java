package io.raftkit.bench.compare.process;

import io.raftkit.bench.cluster.FreePorts;
import io.raftkit.bench.compare.RaftLibrary;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Three hosts with the same groups, each a {@link HostProcess}. */
public final class HostProcesses implements AutoCloseable {
    public static final int HOSTS = 3;
    public static final int NONE = -1;

    private static final long MIN_TIMEOUT_SECONDS = 180;
    private static final int GROUPS_PER_SECOND_OF_TIMEOUT = 25;
    private static final long POLL_MILLIS = 20;
    private static final String ENDED = "ended";

    private final JvmLauncher launcher;
    private final RaftLibrary library;
    private final int groups;
    private final long timeoutSeconds;
    private final Path directory;
    private final List<Integer> ports;
    private final List<Running> hosts = new ArrayList<>();

    private record Running(Process process, BlockingQueue<String> answers, Path log) {}

    public HostProcesses(JvmLauncher launcher, RaftLibrary library, int groups, Path directory) throws IOException {
        this.launcher = launcher;
        this.library = library;
        this.groups = groups;
        this.timeoutSeconds = Math.max(MIN_TIMEOUT_SECONDS, groups / GROUPS_PER_SECOND_OF_TIMEOUT);
        this.directory = directory;
        this.ports = FreePorts.onLoopback(HOSTS);
        for (int host = 0; host < HOSTS; host++) {
            hosts.add(start(host));
        }
    }

    private Running start(int host) throws IOException {
        String id = "n" + (host + 1);
        List<String> arguments = List.of(
                library.name(),
                String.valueOf(host),
                ports.stream().map(String::valueOf).collect(Collectors.joining(",")),
                Files.createDirectories(directory.resolve(id)).toString(),
                String.valueOf(groups));
        Path log = directory.resolve(id + ".log");
        Running running = new Running(
                launcher.startWithReadableOutput(library, HostProcess.class, arguments, log),
                new LinkedBlockingQueue<>(),
                log);
        Thread reader = new Thread(() -> readAnswers(running), "output of " + id);
        reader.setDaemon(true);
        reader.start();
        return running;
    }

    private static void readAnswers(Running host) {
        try (BufferedReader lines = host.process.inputReader()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith(HostProcess.ANSWER)) {
                    host.answers.add(line);
                }
            }
        } catch (IOException e) {
            // The process was killed while it printed a line.
        }
        host.answers.add(ENDED);
    }

    /** Asks a host one of the questions of {@link HostProcess}. It answers once all its groups are started. */
    public String ask(int host, String question) throws IOException, InterruptedException {
        Running running = hosts.get(host);
        try {
            Writer input = running.process.outputWriter();
            input.write(question + "\n");
            input.flush();
        } catch (IOException e) {
            // The process has ended. The check of the answer below reports that.
        }
        String answer = running.answers.poll(timeoutSeconds, TimeUnit.SECONDS);
        if (answer == null || answer.equals(ENDED)) {
            String what = answer == null ? " has not answered for " + timeoutSeconds + " s" : " has ended";
            throw new IllegalStateException("host n" + (host + 1) + what + JvmLauncher.tail(running.log));
        }
        return answer.substring(HostProcess.ANSWER.length());
    }

    /** The groups that a host leads. */
    public BitSet leads(int host) throws IOException, InterruptedException {
        return BitSet.valueOf(Base64.getDecoder().decode(ask(host, HostProcess.LEADS)));
    }

    /** Waits until every group has a leader on a host other than {@code failed}, which may be {@link #NONE}. */
    public void awaitLeaders(int failed) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        while (true) {
            BitSet led = new BitSet();
            for (int host = 0; host < HOSTS; host++) {
                led.or(host == failed ? new BitSet() : leads(host));
            }
            if (led.cardinality() == groups) {
                return;
            }
            if (System.nanoTime() - begin > TimeUnit.SECONDS.toNanos(timeoutSeconds)) {
                throw new IllegalStateException((groups - led.cardinality()) + " of " + groups
                        + " groups have no leader after " + timeoutSeconds + " s");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** The processor time of a host since its start, compiler and garbage collector included. */
    public Duration cpuTime(int host) {
        return hosts.get(host)
                .process
                .info()
                .totalCpuDuration()
                .orElseThrow(() -> new IllegalStateException("the processor time of n" + (host + 1) + " is unknown"));
    }

    public void inject(Fault fault, int host) throws IOException, InterruptedException {
        fault.inject(hosts.get(host).process);
    }

    /** Kills a host, starts it again with its data, and waits until its groups are started. */
    public void restart(int host) throws IOException, InterruptedException {
        hosts.get(host).process.destroyForcibly().waitFor();
        hosts.set(host, start(host));
        BitSet unused = leads(host);
    }

    @Override
    public void close() {
        hosts.forEach(host -> host.process.destroyForcibly());
        hosts.forEach(host -> host.process.onExit().join());
    }
}
