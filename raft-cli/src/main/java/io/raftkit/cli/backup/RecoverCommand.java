package io.raftkit.cli.backup;

import io.raftkit.cli.terminal.Output;
import io.raftkit.error.DamagedLogException;
import io.raftkit.error.DamagedStateException;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogId;
import io.raftkit.phrases.Quoting;
import io.raftkit.recovery.Evidence;
import io.raftkit.server.setup.BadInputException;
import io.raftkit.server.setup.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Creates a new cluster from the most up-to-date surviving server after the majority is lost. */
@Command(
        name = "recover",
        description = {
            "Recovers a cluster from one surviving server after the permanent loss of a majority.",
            "Stop all servers first. Pass the surviving data directories: the command shows what each contains, and",
            "which writes may be missing. With --yes, the most up-to-date one alone starts a new cluster,",
            "and the data of the others is set aside. Nodes of the old cluster cannot disturb the new one.",
            "With --until, rewinds to before an unwanted command instead, and writes the result to a new directory."
        },
        footer = {
            "",
            "Examples:",
            "  raftkit recover --data data/1                 show the data, change nothing",
            "  raftkit recover --data data/1 --data data/3 --yes",
            "  raftkit recover --data drill/3 --copy --addr :6013 --yes",
            "  raftkit recover --data hosts/1 --group orders-7 --yes",
            "  raftkit recover --data data/1 --until 1041 --into new/1 --yes",
            "",
            "Exit codes: 0 on success, 1 on failure, 2 on wrong usage."
        })
public final class RecoverCommand implements Callable<Integer> {
    static final String RECORD = "recovery.txt";

    @Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            description = "The data directory of a surviving server. Repeat the option for each.")
    private List<Path> directories = List.of();

    @Option(
            names = "--state",
            paramLabel = "DIR",
            description = "The directory of a state on disk that is not DIR/state. Repeat it for each --data.")
    private List<Path> states = List.of();

    @Option(
            names = "--addr",
            paramLabel = "HOST:PORT",
            description = "The new address of the recovered server for other nodes. Default: the one in its log.")
    private @Nullable String address;

    @Option(
            names = "--group",
            paramLabel = "NAME",
            description =
                    "If the servers are hosts of groups: the group to recover. Their other groups stay as they are.")
    private @Nullable GroupId group;

    @ArgGroup(exclusive = false)
    private @Nullable RecoverUntil until;

    @Mixin
    private FormerCluster former = new FormerCluster();

    @Option(names = "--yes", description = "Recover. Without this option, nothing is changed.")
    private boolean isConfirmed;

    @Option(names = "--accept-damage", description = "If no survivor is intact, recover one with a damaged state.")
    private boolean acceptsDamage;

    @Option(names = "--json", description = "Print JSON for scripts.")
    private boolean isJson;

    @Spec
    private @Nullable CommandSpec spec;

    /** The output for {@code --json}. Also printed after a failure, because it says whether data was changed. */
    private final ObjectNode json = JsonNodeFactory.instance.objectNode().put("recovered", false);

    /** For each corrupt directory, a description of the corruption. */
    private final Map<Path, String> damages = new LinkedHashMap<>();

    @Override
    public Integer call() throws IOException {
        if (!states.isEmpty() && states.size() != directories.size()) {
            throw new BadInputException("name one --state for each --data, in the same order");
        }
        List<StoppedServer> survivors = new ArrayList<>();
        try {
            if (until != null) {
                return goBack(until);
            }
            openInto(survivors);
            survivors.sort(Comparator.comparing(this::isIntact)
                    .thenComparing(StoppedServer::evidence)
                    .reversed());
            survivors.forEach(this::addToJson);
            return recover(survivors.get(0), survivors.subList(1, survivors.size()));
        } finally {
            if (isJson) {
                Output.of(spec).println(json);
            }
            survivors.forEach(StoppedServer::close);
        }
    }

    private int goBack(RecoverUntil options) throws IOException {
        if (directories.size() > 1) {
            throw new BadInputException("--until reads one directory: name that of the last leader with --data");
        }
        Path state = states.isEmpty() ? null : states.get(0);
        options.run(
                new RecoverUntil.Source(directories.get(0), group, state, address, former),
                isConfirmed,
                this::print,
                json);
        return 0;
    }

    private void addToJson(StoppedServer survivor) {
        Evidence found = survivor.evidence();
        json.withArray("survivors")
                .addObject()
                .put("data", survivor.path().toString())
                .put("node", found.node().value())
                .put("term", found.term())
                .put("lastIndex", found.last().index())
                .put("lastTerm", found.last().term())
                .put("snapshotIndex", found.snapshot().index());
    }

    /**
     * Opens the {@code --data} directories, and adds them to {@code survivors}. Skips those that are too corrupt to
     * open, and fails only if none can be opened.
     */
    private void openInto(List<StoppedServer> survivors) throws IOException {
        for (int i = 0; i < directories.size(); i++) {
            Path path = directories.get(i);
            try {
                StoppedServer opened = StoppedServer.open(path, group, states.isEmpty() ? null : states.get(i));
                survivors.add(opened);
                opened.survivor().damage().ifPresent(damage -> damages.put(path, damage));
            } catch (DamagedLogException | DamagedStateException e) {
                if (survivors.isEmpty() && i == directories.size() - 1) {
                    throw e;
                }
                damages.put(path, "it is left out, and may have later writes. " + e.getMessage());
            }
        }
        damages.forEach((path, damage) -> json.withArray("damaged").add(path.toString()));
    }

    private boolean isIntact(StoppedServer survivor) {
        return !damages.containsKey(survivor.path());
    }

    private int recover(StoppedServer best, List<StoppedServer> others) throws IOException {
        List<String> findings = new ArrayList<>(List.of(describe(best)));
        others.forEach(other -> findings.add(describe(other)));
        damages.forEach((path, damage) -> findings.add("DAMAGE in " + path + ": " + damage));
        findings.forEach(this::print);
        requireLostMajority(best.evidence(), others);
        if (!isIntact(best) && !acceptsDamage) {
            throw new IOException(
                    "no survivor is intact: restore a backup, or add --accept-damage to recover a state on disk"
                            + " as far as it can be read");
        }
        Evidence evidence = best.evidence();
        if (isConfirmed) {
            former.requireGone(evidence.configuration(), evidence.node());
        }
        String listening = address(evidence);
        String missing = "Writes that were acknowledged after entry " + evidence.last() + " may be missing.";
        print("Node " + evidence.node() + " can become the only member of a new cluster. " + missing);
        boolean isOfHosts = best.directory() instanceof StoppedReplica;
        if (isOfHosts && !others.isEmpty()) {
            print("The other hosts then lose their replica of group " + group
                    + ": only its snapshots and state are set aside.");
        }
        if (!isConfirmed) {
            print("Nothing was changed. To recover node " + evidence.node() + ", add --yes.");
            return 0;
        }
        Path record = best.path().resolve(RECORD);
        String time = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        write(
                record,
                time + " recover node " + evidence.node() + (isOfHosts ? " in group " + group : "") + ". " + missing);
        write(record, findings.toArray(String[]::new));
        Configuration alone = former.isCopy()
                ? best.survivor().beginCopy(listening)
                : best.survivor().beginNewCluster(listening);
        String done = "Node " + evidence.node() + " is the only member of the new cluster " + alone.clusterId() + ".";
        json.put("recovered", true).put("cluster", alone.clusterId().toString());
        print(done);
        write(record, done);
        for (StoppedServer other : others) {
            String moved = "The data of node " + other.evidence().node() + " is now in " + setAside(other) + ".";
            print(moved);
            write(record, moved);
        }
        if (former.isCopy()) {
            print("Start node " + evidence.node() + " on this copy. It stops no server of the former cluster.");
            return 0;
        }
        if (isOfHosts) {
            print("Start the hosts as usual, and add members with 'raftkit group join " + group + " HOST'. If a host"
                    + " with an old replica returns, run 'raftkit host clean HOST'. " + record
                    + " says what was done.");
            return 0;
        }
        print("Start node " + evidence.node()
                + " as usual. Start all others with empty directories and states, and let them join " + evidence.node()
                + "=" + listening + ". " + record + " says what was done.");
        return 0;
    }

    private void requireLostMajority(Evidence best, List<StoppedServer> others) {
        if (best.configuration().voters().isEmpty()) {
            throw new BadInputException("there is nothing to recover: node " + best.node()
                    + " has never joined a cluster, or has lost its data. Name a survivor with --data");
        }
        List<Evidence> all = new ArrayList<>(List.of(best));
        for (StoppedServer other : others) {
            ClusterId cluster = other.evidence().configuration().clusterId();
            if (!cluster.equals(ClusterId.NONE)
                    && !cluster.equals(best.configuration().clusterId())) {
                throw new BadInputException(other.path() + " belongs to another cluster than the data of node "
                        + best.node() + ": name only directories of the cluster to recover");
            }
            all.add(other.evidence());
        }
        if (best.isMajorityOf(all) && !former.isCopy()) {
            throw new BadInputException("there is nothing to recover: these are a majority of the voters "
                    + best.configuration().voters() + ". Start them, and re-add the nodes that lost their data");
        }
    }

    static void write(Path record, String... lines) throws IOException {
        Files.write(
                record,
                Stream.of(lines).map(Quoting::line).toList(),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    private static String describe(StoppedServer opened) {
        Evidence found = opened.evidence();
        String last = found.last().equals(LogId.ZERO)
                ? "no entries"
                : "last entry " + found.last() + " of " + Instant.ofEpochMilli(found.timestamp());
        String snapshot = found.snapshot().equals(LogId.ZERO) ? "no snapshot" : "snapshot up to " + found.snapshot();
        return opened.path() + ": node " + found.node() + ", term " + found.term() + ", " + last + ", " + snapshot
                + ", members " + found.configuration().members();
    }

    private String address(Evidence evidence) {
        String text = address == null ? evidence.address().orElse("") : address;
        if (text.isEmpty()) {
            throw new BadInputException("node " + evidence.node() + " is not a member of "
                    + evidence.configuration().members() + ": name its address with --addr");
        }
        return FirstServer.reachable(text);
    }

    private static Path setAside(StoppedServer other) {
        other.survivor().close();
        try {
            return other.directory().setAside(other.evidence().incarnation().toString());
        } catch (IOException e) {
            throw new BadInputException(
                    "the data of node " + other.evidence().node() + " cannot be set aside (" + ErrorText.of(e)
                            + "): move " + other.path() + " away before you start that node",
                    e);
        }
    }

    private void print(String line) {
        if (isJson) {
            json.withArray("messages").add(line);
        } else {
            Output.of(spec).println(line);
        }
    }
}
