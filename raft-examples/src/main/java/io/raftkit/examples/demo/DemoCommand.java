package io.raftkit.examples.demo;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.raftkit.cli.terminal.NewPathConverter;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.server.ui.LiveServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Demonstrates a cluster of three nodes: election, replication, transfer of leadership, catching up. */
@Command(
        name = "demo",
        description = {
            "Runs three nodes in one process, which elect, lose and replace a leader.",
            "They replicate pairs over loopback TCP. Then the leader transfers its leadership, stops, restarts and",
            "catches up. Takes a few seconds."
        },
        sortOptions = false,
        footerHeading = "%nExamples:%n",
        footer = {
            "  java -jar raft-examples.jar demo",
            "  java -jar raft-examples.jar demo --ui                      watch and control three nodes in a browser",
            "  java -jar raft-examples.jar demo --dir /tmp/demo --keep     keep the logs to inspect them",
            "",
            "Exit codes: 0 if every check passed, 1 if one failed, 2 on wrong usage."
        })
public final class DemoCommand implements Callable<Integer> {
    @Option(
            names = "--dir",
            paramLabel = "DIR",
            converter = NewPathConverter.class,
            description = "The directory for the nodes' data, new or empty. Default: a new temporary directory.")
    private @Nullable Path directory;

    @Option(names = "--keep", description = "Keep the data at the end.")
    private boolean keep;

    @Option(
            names = "--ui",
            description = "Run three nodes until you stop them, and serve a page to watch, crash and cut them off.")
    private boolean isLive;

    @Option(names = "--port", paramLabel = "PORT", description = "The port of that page. Default: ${DEFAULT-VALUE}.")
    private int port = 8000;

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (spec == null) {
            throw new IllegalStateException("spec is not set: run this command through picocli's CommandLine");
        }
        if (LoggerFactory.getLogger("io.raftkit") instanceof Logger logger) {
            logger.setLevel(Level.ERROR);
        }
        Terminal terminal = new Terminal(
                spec.commandLine().getOut(), spec.commandLine().getColorScheme().ansi());
        Path home = directory == null ? Files.createTempDirectory("raftkit-demo-") : freshDirectory(directory);
        try {
            if (isLive) {
                return serve(terminal, home);
            }
            terminal.line("A replicated key-value store: three nodes, loopback TCP, MapDB logs in " + home);
            return run(terminal, home);
        } finally {
            if (keep) {
                terminal.line("\nThe data is in " + home);
            } else {
                ServerDirectory.delete(home);
            }
        }
    }

    /** Serves the live page until the process is stopped. */
    private int serve(Terminal terminal, Path home) throws IOException, InterruptedException {
        LiveDemo demo = new LiveDemo(home);
        LiveServer server;
        try {
            server = LiveServer.start(port, demo);
        } catch (IOException e) {
            demo.close();
            throw new IOException("port " + port + " cannot be used, choose another with --port: " + e.getMessage(), e);
        }
        Thread end = new Thread(() -> stop(server, demo, home), "shutdown");
        Runtime.getRuntime().addShutdownHook(end);
        terminal.line("Three nodes are running. Watch, crash and disconnect them at http://localhost:" + port + "/ui");
        terminal.line("Press Ctrl-C to end.");
        new CountDownLatch(1).await();
        return 0;
    }

    private void stop(LiveServer server, LiveDemo demo, Path home) {
        server.close();
        demo.close();
        try {
            if (!keep) {
                ServerDirectory.delete(home);
            }
        } catch (IOException e) {
            LoggerFactory.getLogger(DemoCommand.class).warn("cannot delete {}: {}", home, e.getMessage());
        }
        Runtime.getRuntime().halt(0);
    }

    private static int run(Terminal terminal, Path home) throws IOException, InterruptedException {
        try (DemoCluster cluster = new DemoCluster(home, terminal)) {
            new Demo(terminal, cluster).run();
        } catch (Demo.Failure e) {
            terminal.failed(String.valueOf(e.getMessage()));
            return 1;
        }
        terminal.line("\nEverything held, after " + Math.round(terminal.seconds()) + " s.");
        return 0;
    }

    private static Path freshDirectory(Path path) throws IOException {
        Files.createDirectories(path);
        try (Stream<Path> files = Files.list(path)) {
            if (files.findAny().isPresent()) {
                throw new IOException(path + " is not empty: name a new or empty directory with --dir");
            }
        }
        return path;
    }
}
