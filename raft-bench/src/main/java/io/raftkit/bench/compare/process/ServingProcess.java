package io.raftkit.bench.compare.process;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.RaftLibrary;
import io.raftkit.bench.compare.RemoteLibrary;
import io.raftkit.bench.compare.RunningServer;
import io.raftkit.bench.compare.measurement.ClusterJvms;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A server in a child JVM that has the class path of this JVM. This class is also the main class of the child. For each
 * byte on its standard input, the child prints whether it leads, and it exits when that input ends.
 */
final class ServingProcess implements RunningServer {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String LEADS = "role: leader";
    private static final String FOLLOWS = "role: follower";
    private static final long EXIT_SECONDS = 30;

    private final String name;
    private final Process process;

    /** The child's answers to whether it leads. An empty one means that the child has ended. */
    private final BlockingQueue<Optional<Boolean>> answers = new LinkedBlockingQueue<>();

    ServingProcess(RemoteLibrary library, MemberConfig config, int clientPort, List<String> jvmOptions)
            throws IOException {
        List<String> arguments = List.of(library.name(), JSON.writeValueAsString(config), String.valueOf(clientPort));
        this.name = "n" + (config.self() + 1);
        this.process = new JvmLauncher(config.directory(), jvmOptions)
                .command(library, ServingProcess.class, arguments)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        Thread reader = new Thread(this::readAnswers, "output of " + name);
        reader.setDaemon(true);
        reader.start();
    }

    /** Arguments: the library's name, a {@link MemberConfig} in JSON, and the port for clients. */
    public static void main(String[] arguments) {
        int exit = 1;
        try {
            RunningServer server = ((RemoteLibrary) RaftLibrary.named(arguments[0]))
                    .serve(JSON.readValue(arguments[1], MemberConfig.class), Integer.parseInt(arguments[2]));
            ClusterJvms.register();
            Thread onSigterm = new Thread(server::close);
            Runtime.getRuntime().addShutdownHook(onSigterm);
            while (System.in.read() >= 0) {
                server.requireNoFailure();
                System.out.println(server.isLeader() ? LEADS : FOLLOWS);
            }
            Runtime.getRuntime().removeShutdownHook(onSigterm);
            exit = 0;
        } catch (Exception | Error e) {
            e.printStackTrace(System.err);
        }
        ProcessHandle.current().children().forEach(JvmLauncher::kill);
        System.exit(exit); // runs the hooks with which profilers write their files
    }

    /**
     * Reads the child's output continuously. Otherwise, other output such as a garbage collection log would fill the
     * pipe and block the server.
     */
    private void readAnswers() {
        try (BufferedReader lines = process.inputReader()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.endsWith(LEADS) || line.endsWith(FOLLOWS)) {
                    answers.add(Optional.of(line.endsWith(LEADS)));
                }
            }
        } catch (IOException e) {
            // The process was killed.
        }
        answers.add(Optional.empty());
    }

    /** The process that does the work. A server that is no Java program is the child of an idle JVM. */
    ProcessHandle handle() {
        return process.children().findAny().orElse(process.toHandle());
    }

    @Override
    public synchronized boolean isLeader() {
        try {
            process.getOutputStream().write('?');
            process.getOutputStream().flush();
            return answers.take().orElseThrow(EOFException::new);
        } catch (IOException e) {
            throw new IllegalStateException("server " + name + " has ended, so there is no valid result");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for server " + name, e);
        }
    }

    @Override
    public void requireNoFailure() {
        var unused = isLeader();
    }

    @Override
    public void close() {
        try {
            process.getOutputStream().close();
            process.onExit()
                    .completeOnTimeout(process, EXIT_SECONDS, TimeUnit.SECONDS)
                    .join();
        } catch (IOException e) {
            // It has ended already.
        }
        JvmLauncher.kill(process.toHandle());
    }
}
