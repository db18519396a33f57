package io.raftkit.system.mistakes;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.raftkit.cli.Main;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The machines of one seed, the command line, and a journal of what has happened. */
final class Site implements AutoCloseable {
    private final Path root;
    private final Setup setup;
    private final List<Server> servers = new ArrayList<>();
    private final List<Server> members = new ArrayList<>();
    private final Journal journal;

    /** Built once, because that takes longer than most commands. Each run resets the options. */
    private final CommandLine commandLine = Main.commandLine();

    private int paths;

    Site(Path root, Setup setup) throws IOException {
        this.root = Files.createDirectories(root);
        this.setup = setup;
        journal = new Journal(root);
        Stream.generate(this::newServer).limit(3).forEach(members::add);
    }

    Setup setup() {
        return setup;
    }

    Server newServer() {
        Server server = new Server(NodeId.of("n" + (servers.size() + 1)), root, setup);
        servers.add(server);
        return server;
    }

    Path newPath(String name) {
        return root.resolve(name + "-" + ++paths);
    }

    /** The three servers that are meant to form the cluster. */
    List<Server> members() {
        return List.copyOf(members);
    }

    List<Server> others(Server server) {
        return members.stream().filter(other -> !other.equals(server)).toList();
    }

    void replace(Server old, Server next) {
        Collections.replaceAll(members, old, next);
    }

    /** Includes servers that are no longer meant to be members. */
    List<Server> running() {
        return servers.stream().filter(Server::isRunning).toList();
    }

    /** Runs a command in this process. It may refuse, but must not crash. */
    Exit raftkit(String command, Object... arguments) {
        String[] words = Stream.concat(
                        Stream.of(command.split(" ", -1)), Stream.of(arguments).map(String::valueOf))
                .toArray(String[]::new);
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        // A group of options, such as that of --until, is not reset.
        CommandLine tool = command.contains("--until") ? Main.commandLine() : commandLine;
        int code = assertTimeoutPreemptively(
                Oracle.LIMIT,
                () -> tool.setOut(writer).setErr(writer).execute(words),
                () -> "raftkit " + String.join(" ", words) + ": " + output);
        Exit exit = new Exit(code, output.toString());
        journal.note(String.join(" ", words), exit);
        return exit.requireOrderly(command);
    }

    /** Runs {@code status} with the client ports of all running servers. */
    Exit status() {
        return raftkit(
                "status --client",
                running().stream().map(server -> server.clientPort().toString()).collect(Collectors.joining(",")));
    }

    void note(String line) {
        journal.note(line);
    }

    void noteServers() {
        servers.forEach(server -> note("    " + server.describe()));
    }

    String journal() {
        return journal.toString();
    }

    @Override
    public void close() {
        servers.forEach(Server::stop);
    }
}
