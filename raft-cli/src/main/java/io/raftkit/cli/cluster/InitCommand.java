package io.raftkit.cli.cluster;

import io.raftkit.client.RaftClient;
import io.raftkit.damage.InitFile;
import io.raftkit.error.RaftException;
import io.raftkit.runtime.startup.LogBinding;
import io.raftkit.storage.mapdb.LogInspection;
import io.raftkit.storage.mapdb.LogReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Lets a new cluster begin, through a port or the data directory of one member. */
@Command(
        name = "init",
        description = {
            "Lets a new cluster begin. Run it once, for any one member. A second run changes nothing.",
            "A cluster on durable stores with an address outside loopback waits for this, because members whose disks"
                    + " are not mounted look like new ones. So never run it at every start."
        },
        footer = {
            "",
            "Examples:",
            "  raftkit init --data /var/lib/app       needs no port, and works whether the member runs or not",
            "  raftkit init --server host1:8001       through the HTTP port of a running member"
        })
public final class InitCommand implements Callable<Integer> {
    private static final String BEGINS = "the cluster begins once all its members run and are connected";

    private static final String OF_HOST =
            " belongs to a host of groups, which needs no init: create its groups with 'raftkit group create'";

    @Mixin
    private ServerOptions servers = new ServerOptions();

    @Option(names = "--data", paramLabel = "DIR", description = "Instead of a port: the data directory of a member.")
    private @Nullable Path data;

    @Spec
    private @Nullable CommandSpec command;

    @Override
    public Integer call() throws IOException {
        if (data == null) {
            servers.done(
                    initThroughPort()
                            ? "initialized: " + BEGINS
                            : "nothing was changed: this server does not wait for an init");
            return 0;
        }
        if (command != null
                && Stream.of("--server", "--client")
                        .anyMatch(command.commandLine().getParseResult()::hasMatchedOption)) {
            throw servers.wrongUsage("name the member either by --data or by a port, not by both");
        }
        servers.done(initIn(data));
        return 0;
    }

    private boolean initThroughPort() throws IOException {
        if (!servers.usesClientPorts()) {
            return servers.server().send("POST", "/members/cluster/init", "").startsWith("initialized");
        }
        try (RaftClient client = servers.client()) {
            return ClientAccess.get(client.administration().init());
        } catch (IOException | RaftException e) {
            if (areHosts()) {
                throw new IOException("this port" + OF_HOST, e);
            }
            throw e;
        }
    }

    private boolean areHosts() {
        try (HostsAccess hosts = servers.hosts()) {
            return hosts.standaloneNodes().isEmpty();
        } catch (IOException | RaftException e) {
            return false; // no server answers, which the first failure says
        }
    }

    private static String initIn(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new IOException(directory + (Files.exists(directory) ? " is a file" : " does not exist")
                    + ": name the data directory of a member with --data. A member creates it at its first start");
        }
        boolean isLog = Files.exists(directory.resolve("identity"));
        Path log = isLog ? directory : directory.resolve("log");
        boolean hasLog = Files.exists(log.resolve("identity"));
        if (hasLog && LogInspection.isShared(log)) {
            throw new IOException(directory + OF_HOST);
        }
        if (hasLog && hasBegun(LogInspection.of(log))) {
            return "nothing was changed: the member in " + directory + " belongs to a cluster already";
        }
        InitFile file = isLog ? InitFile.forLogIn(log) : new InitFile(directory);
        if (file.exists()) {
            return "nothing was changed: " + directory + " is initialized already, and " + BEGINS;
        }
        file.create();
        boolean isUsed = hasLog || new LogBinding(directory).recorded().isPresent();
        return isUsed
                ? "initialized: " + BEGINS
                : "initialized the new directory " + file.directory() + ", which no member has used yet. If a member"
                        + " waits already, it has another directory: check --data. Otherwise " + BEGINS;
    }

    /** A log with damage has had content, even if none of it can be read. */
    private static boolean hasBegun(LogReport log) {
        return log.shape().last().index() > 0 || !log.isSound();
    }
}
