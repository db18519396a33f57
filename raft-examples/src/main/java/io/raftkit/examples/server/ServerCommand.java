package io.raftkit.examples.server;

import io.raftkit.cli.backup.RocksDbStates;
import io.raftkit.examples.kv.Commands;
import io.raftkit.examples.kv.DiskKeyValueStore;
import io.raftkit.examples.kv.KeyValueStore;
import io.raftkit.examples.kv.ReplicatedKeyValues;
import io.raftkit.examples.kv.RocksKeyValueStore;
import io.raftkit.model.RaftConfig;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.server.settings.Settings;
import io.raftkit.server.setup.BadInputException;
import io.raftkit.server.setup.ConflictingSettingsException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs one node of the key-value store until it is stopped. */
@Command(
        name = "server",
        description = {
            "Runs one node of a replicated key-value store.",
            "Start one process for each node in the cluster file. A new cluster elects its first leader when all nodes",
            "run; from then on a majority is enough. A node that is added later uses --join instead of a cluster file."
        },
        customSynopsis = "${COMMAND-FULL-NAME} --id=N --data=DIR (--config=FILE | --join=.. --addr=..) [FLAG]...",
        modelTransformer = ServerCommand.WithSettings.class,
        sortOptions = false,
        footerHeading = "%nThe cluster file is the same for every node:%n",
        footer = {
            "  {\"1\": {\"id\": 1, \"addr\": \":6001\"},",
            "   \"2\": {\"id\": 2, \"addr\": \":6002\"},",
            "   \"3\": {\"id\": 3, \"addr\": \":6003\", \"http\": \"127.0.0.1:8003\"}}",
            "Without a host, an address is on loopback. The default of \"http\" is port 8000 + id on loopback.",
            "On several hosts, nodes need certificates (--tls-cert, --tls-key, --tls-trust) and HTTP needs --https and",
            "a token (--client-token-file). docs/operations/SECURITY.md explains how to create both.",
            "",
            "Examples:",
            "  java -jar raft-examples.jar server --id 1 --config cluster.json --data data/1",
            "  curl -X POST localhost:8001/greeting=hello          set a pair",
            "  curl localhost:8002/                                list all pairs, from any node",
            "  curl -T photo.jpg localhost:8001/kv/photo           store a file as a value",
            "  curl localhost:8003/kv/photo                        read one value",
            "  curl -X DELETE localhost:8001/kv/photo              delete it",
            "  curl localhost:8001/status                          role, term, leader, log, active snapshots",
            "  curl -X POST localhost:8001/snapshot                take a snapshot now",
            "",
            "  java -jar raft-examples.jar server --id 4 --addr :6004 --join 1=:6001 --data data/4",
            "                                                      join; the node votes once it has caught up",
            "  curl localhost:8002/members                         list the members and the leader",
            "  curl -X DELETE localhost:8002/members/1             remove a member",
            "  curl -d '{\"id\": 5, \"addr\": \":6005\"}' localhost:8002/members    add a member",
            "  curl -X POST localhost:8002/members/3/readmit       re-add a member that lost its data",
            "  curl -X POST localhost:8002/leader                  transfer leadership; /leader/3 to node 3",
            "",
            "The server runs until it is stopped (Ctrl-C, kill). Exit codes: 0 if it was stopped, 1 on failure, 2 on"
                    + " wrong",
            "usage."
        })
@SuppressWarnings("UnusedVariable") // some flags are passed to the server's builder by name, not through fields
public final class ServerCommand implements Callable<Integer> {
    /** Time after which a read fails. */
    private static final Duration READ_LIMIT = Duration.ofSeconds(3);

    /** Time after which a write fails. It is below 10 s, because many clients wait only that long for an answer. */
    private static final Duration WRITE_LIMIT = Duration.ofSeconds(8);

    private static final int MAX_PAIR_BYTES = 1 << 20;

    /** The bytes that a command may need beyond its key and value: the {@link WriteHeaders} and the session header. */
    private static final int MAX_EXTRA_BYTES = 1 << 10;

    private static final int FIRST_HTTP_PORT = 8000;

    /** Where a server keeps its key-value pairs. The members of a cluster may choose differently. */
    enum StateStorage {
        HEAP,
        DISK,
        ROCKSDB
    }

    @Option(names = "--id", paramLabel = "N", description = "The id of this node, at least 1.")
    private int id;

    @ArgGroup
    private @Nullable Source source;

    @Option(
            names = "--http",
            paramLabel = "HOST:PORT",
            description =
                    "The address for HTTP clients. Default: as in the cluster file, or port 8000 + id on loopback.")
    private @Nullable String http;

    @Option(names = "--https", description = "HTTP uses TLS too.")
    private boolean https;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The data directory of this node alone. It is created if it does not exist.")
    private @Nullable Path data;

    @Option(
            names = "--state",
            paramLabel = "heap|disk|rocksdb",
            defaultValue = "heap",
            description = "Keep the pairs on the heap or, if they are too many, on disk: in MapDB, or in RocksDB, which"
                    + " needs rocksdbjni.jar beside this jar. Default: heap.")
    private StateStorage place = StateStorage.HEAP;

    /** All other flags, which the server's builder parses. */
    @Parameters(hidden = true)
    private List<String> settings = new ArrayList<>();

    /** Lets picocli collect the flags that it does not know, and lists the server's settings in the help. */
    static final class WithSettings implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec command) {
            command.parser().unmatchedOptionsArePositionalParams(true);
            command.usageMessage()
                    .sectionMap()
                    .put(
                            UsageMessageSpec.SECTION_KEY_OPTION_LIST,
                            help -> help.optionList() + "\n" + Settings.list() + "\n");
            return command;
        }
    }

    /** The source of the node addresses: the cluster file, or members to join. */
    static final class Source {
        @Option(names = "--config", paramLabel = "FILE", description = "The cluster file.")
        private @Nullable Path config;

        @ArgGroup(exclusive = false)
        private @Nullable Joining joining;
    }

    /** The flags of a node that joins a running cluster. */
    static final class Joining {
        @Option(
                names = "--join",
                required = true,
                paramLabel = "ID=HOST:PORT,..",
                description = "Join the cluster of these nodes. One member is enough.")
        private String through = "";

        @Option(
                names = "--addr",
                required = true,
                paramLabel = "HOST:PORT",
                description = "The address for other nodes.")
        private String address = "";
    }

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        CommandLine command = Objects.requireNonNull(spec).commandLine();
        RaftServer server;
        try {
            RaftServerBuilder builder = withFlags(builder().environment(), command);
            // Not checked by picocli, which would report a misspelt flag as a missing one.
            if (id < 1 || data == null || (source == null && !hasMembers())) {
                throw new ParameterException(
                        command,
                        "a server needs an --id of at least 1, --data, and one of --config, --members and --join");
            }
            server = builder.start();
        } catch (ConflictingSettingsException e) {
            throw new ParameterException(command, String.valueOf(e.getMessage()), e);
        } catch (IllegalArgumentException e) {
            throw new BadInputException(String.valueOf(e.getMessage()), e);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server), "shutdown"));
        String scheme = https ? "https://" : "http://";
        PrintWriter out = command.getOut();
        out.printf(
                "node %d listens on %s%s, data in %s%n",
                id,
                server.endpoint().address(),
                server.httpAddress().map(at -> ", " + scheme + at).orElse(""),
                data.toAbsolutePath());
        out.flush();
        server.await();
        return 0;
    }

    private boolean hasMembers() {
        return System.getenv("RAFTKIT_MEMBERS") != null
                || settings.stream().anyMatch(flag -> flag.startsWith("--members"));
    }

    private RaftServerBuilder builder() {
        RaftServerBuilder builder = RaftServer.builder()
                .config(RaftConfig.builder()
                        .requestTimeout(READ_LIMIT)
                        .maxCommandBytes(MAX_PAIR_BYTES + MAX_EXTRA_BYTES)
                        .build())
                .node(node -> node.applicationVersion(Commands.VERSION))
                .routes(node -> new Routes(
                        new ReplicatedKeyValues(node, READ_LIMIT, WRITE_LIMIT),
                        Commands.maxValueBytes(MAX_PAIR_BYTES)));
        if (place == StateStorage.DISK) {
            builder.stateOnDisk(ServerCommand::inMapDb);
        } else if (place == StateStorage.ROCKSDB) {
            RocksDbStates.requireLibrary("--state rocksdb");
            builder.stateOnDisk(RocksKeyValueStore::new);
        } else {
            builder.stateMachine(new KeyValueStore());
        }
        if ((source == null || source.joining != null) && http == null) {
            builder.http(":" + (FIRST_HTTP_PORT + id));
        }
        return builder;
    }

    /** The command's own flags come last, so that another name of the same setting cannot override them. */
    private RaftServerBuilder withFlags(RaftServerBuilder builder, CommandLine command) {
        String[] own = command.getParseResult().matchedOptions().stream()
                .filter(flag -> !flag.longestName().equals("--state"))
                .map(flag -> flag.longestName() + "=" + flag.getValue())
                .toArray(String[]::new);
        try {
            return builder.arguments(settings.toArray(String[]::new)).arguments(own);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command, String.valueOf(e.getMessage()), e);
        }
    }

    private static DiskKeyValueStore inMapDb(Path directory) {
        if (RocksDbStates.isIn(directory)) {
            throw new BadInputException(directory + " has its pairs in RocksDB: start the server with --state rocksdb,"
                    + " or with an empty data directory");
        }
        return new DiskKeyValueStore(directory);
    }

    /** Closes the server on a termination signal. By default, the JVM would exit with 143 even after a clean stop. */
    private static void stop(RaftServer server) {
        server.close();
        if (server.node().failure().isEmpty()) {
            Runtime.getRuntime().halt(0);
        }
    }
}
