package io.raftkit.bench.compare.process;

import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.RemoteLibrary;
import io.raftkit.bench.compare.RunningServer;
import io.raftkit.bench.compare.measurement.ClusterJvms;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A server in a child JVM that has the class path of this JVM. This class is also the main class of the child, which
 * answers each question with whether it leads.
 */
final class ServingProcess implements RunningServer {
    /** The first answer comes only when the server has started. */
    private static final long ANSWER_SECONDS = 180;

    private static final long EXIT_SECONDS = 30;

    private final ChildJvm child;

    ServingProcess(RemoteLibrary library, MemberConfig config, int clientPort, List<String> jvmOptions)
            throws IOException {
        this.child = new ChildJvm.Starter(
                        new JvmLauncher(config.directory(), jvmOptions), library, ServingProcess.class)
                .start(config, clientPort, ProcessBuilder.Redirect.INHERIT);
    }

    public static void main(String[] arguments) {
        ChildJvm.run(arguments, (library, config, clientPort) -> {
            RunningServer server = ((RemoteLibrary) library).serve(config, clientPort);
            ClusterJvms.register();
            Thread onSigterm = new Thread(server::close);
            Runtime.getRuntime().addShutdownHook(onSigterm);
            ChildJvm.answerEach(question -> {
                server.requireNoFailure();
                return String.valueOf(server.isLeader());
            });
            Runtime.getRuntime().removeShutdownHook(onSigterm);
        });
    }

    /** The process that does the work. A {@link ServerProgram} is the child of an idle JVM. */
    ProcessHandle handle() {
        return child.process().children().findAny().orElse(child.process().toHandle());
    }

    @Override
    public boolean isLeader() {
        try {
            return Boolean.parseBoolean(child.ask("leads", ANSWER_SECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for a server", e);
        }
    }

    @Override
    public void requireNoFailure() {
        var _ = isLeader();
    }

    /** Lets the child exit by itself, so that profilers write their files. */
    @Override
    public void close() {
        Process process = child.process();
        try {
            process.getOutputStream().close();
            process.onExit()
                    .completeOnTimeout(process, EXIT_SECONDS, TimeUnit.SECONDS)
                    .join();
        } catch (IOException e) {
            // It has ended already.
        }
        child.kill();
    }
}
