package io.raftkit.examples.shards;

import io.raftkit.examples.demo.FreePorts;
import io.raftkit.model.Endpoint;
import io.raftkit.server.RaftServer;
import io.raftkit.server.setup.ServerDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs {@link Shards} on five hosts in this process, and uses them while one host is stopped. */
@Command(
        name = "shards",
        description = {
            "Shards the key-value store by hash over five hosts in this process, with three replicas of each shard.",
            "Writes keys, stops a host, reads and writes without it, and starts it again."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  java -jar raft-examples.jar shards", "  java -jar raft-examples.jar shards --stay"})
public final class ShardsCommand implements Callable<Integer> {
    private static final int HOSTS = 5;
    private static final int KEYS = 100;

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--stay", description = "Keep the hosts running until Ctrl-C, to look at their live page.")
    private boolean stays;

    private final List<Endpoint> hosts = new ArrayList<>();
    private final List<RaftServer> servers = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("raftkit-shards-");
        ports.addAll(FreePorts.choose(3 * HOSTS));
        IntStream.range(0, HOSTS).forEach(i -> hosts.add(Endpoint.parse("n" + (i + 1) + "=" + address(i))));
        try {
            IntStream.range(0, HOSTS).forEach(i -> servers.add(start(i, directory)));
            servers.forEach(server -> Shards.create(server.host(), hosts));
            print(Shards.COUNT + " shards on " + HOSTS + " hosts, with their data in " + directory);
            servers.forEach(server ->
                    print("  " + server.host().id() + " has " + server.host().stored()));
            use(directory);
            if (stays) {
                print("the live page is at http://" + address(2 * HOSTS) + "/ui");
                servers.getFirst().await();
            }
            return 0;
        } finally {
            servers.forEach(RaftServer::close);
            ServerDirectory.delete(directory);
        }
    }

    private void use(Path directory) throws IOException {
        int last = HOSTS - 1;
        try (ShardedClient store = new ShardedClient("n1=" + address(HOSTS), "n2=" + address(HOSTS + 1))) {
            IntStream.range(0, KEYS).forEach(i -> store.set("key-" + i, "first"));
            print("wrote " + KEYS + " keys; key-7 is in " + Shards.of("key-7"));

            servers.get(last).close();
            check(store, "first");
            IntStream.range(0, KEYS).forEach(i -> store.set("key-" + i, "second"));
            print("stopped " + hosts.get(last).id() + ": read and wrote all keys without it");

            servers.set(last, start(last, directory));
            check(store, "second");
            print("started it again: it runs its "
                    + servers.get(last).host().nodes().size() + " shards");
        }
    }

    private static void check(ShardedClient store, String value) throws IOException {
        for (int i = 0; i < KEYS; i++) {
            if (!store.get("key-" + i).equals(Optional.of(value))) {
                throw new IOException("key-" + i + " does not have the value " + value);
            }
        }
    }

    /** Starts a host. The first third of {@link #ports} is for Raft, the second for clients, the last for HTTP. */
    private RaftServer start(int host, Path directory) {
        Endpoint self = hosts.get(host);
        return Shards.startHost(
                self,
                address(HOSTS + host),
                address(2 * HOSTS + host),
                directory.resolve(self.id().value()));
    }

    private String address(int port) {
        return "127.0.0.1:" + ports.get(port);
    }

    private void print(String line) {
        PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
        out.println(line);
        out.flush();
    }
}
