package io.raftkit.cli.inspect;

import io.raftkit.cli.backup.RocksDbStates;
import io.raftkit.cli.backup.StoredEntries;
import io.raftkit.cli.backup.StoredFiles;
import io.raftkit.cli.terminal.Output;
import io.raftkit.damage.DamageRecord;
import io.raftkit.damage.StateDamage;
import io.raftkit.error.DamagedStateException;
import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.runtime.startup.LogBinding;
import io.raftkit.runtime.startup.StoreDescription;
import io.raftkit.server.setup.BadInputException;
import io.raftkit.server.setup.ErrorText;
import io.raftkit.server.setup.ExternalStateMarker;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.storage.mapdb.LogInspection;
import io.raftkit.storage.mapdb.LogReport;
import io.raftkit.storage.mapdb.MapDbState;
import io.raftkit.storage.mapdb.shared.SharedSurvey;
import io.raftkit.storage.rocksdb.RocksDbState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Verifies the snapshots and states on disk in a data directory, and that the log can be replayed from one of them. */
final class StoredStates {

    private static final String STORED_ELSEWHERE =
            ". If the server keeps its snapshots or state elsewhere, pass only the directory of its log as --data";

    private final List<LogReport.Damage> damages = new ArrayList<>();
    private final List<String> unverified = new ArrayList<>();
    private final List<Path> setAside = new ArrayList<>();
    private final Set<Path> visited = new HashSet<>();
    private int snapshots;
    private int states;

    /** Verifies the files of a standalone node. */
    void verifyNode(Path data, LogReport report) throws IOException {
        StoreDescription.Log log = report.isSound()
                ? new StoredEntries(data.resolve("log"), report.owner().group()).describe()
                : null;
        verifyOwner(data, log);
        verify(data, log);
    }

    /** Runs the checks that a server makes before it opens its stores, such as the check for an unfinished restore. */
    private void verifyOwner(Path data, StoreDescription.@Nullable Log standalone) throws IOException {
        Path log = data.resolve("log");
        try {
            ServerDirectory.requireOwnedBy(data, LogInspection.owner(log).node(), LogInspection.isShared(log));
            if (standalone != null) {
                new LogBinding(data).requireFits(standalone.content());
            }
        } catch (StorageException | BadInputException e) {
            cannotStart(data, String.valueOf(e.getMessage()));
        }
    }

    /** Verifies the files of these groups of a host. */
    void verifyGroups(Path data, Collection<LogReport> reports) throws IOException {
        verifyOwner(data, null);
        Path shared = data.resolve("log");
        Map<GroupId, RecoveredLog> logs = SharedSurvey.replicasIn(shared);
        for (LogReport report : reports) {
            LogReport.Owner owner = report.owner();
            Path directory = data.resolve("groups").resolve(owner.group() + "-" + owner.incarnation());
            visited.add(directory);
            skip(directory.resolve("log"), "is a group's own log");
            RecoveredLog log = logs.get(owner.group());
            boolean isShared = !StoredEntries.hasOwnLog(report);
            verify(directory, log != null && isShared ? StoredEntries.describe(shared, owner, log) : null);
        }
    }

    private void verify(Path directory, StoreDescription.@Nullable Log log) throws IOException {
        StoredFiles files = new StoredFiles(directory.resolve("snapshots"), log);
        listSetAside(directory.resolve("snapshots"));
        verifySnapshots(files);
        Path state = directory.resolve("state");
        StoreDescription.State read = verifyState(state);
        boolean hasDefaultStores =
                (read != null || files.isOfDefaultStore()) && !new ExternalStateMarker(directory).exists();
        files.assess(read == null || log == null ? StoredFiles.unreadState(state) : read)
                .findings()
                .forEach((finding, description) -> {
                    switch (finding) {
                        case FOREIGN -> cannotStart(directory, description);
                        case GAP -> gap(directory, description, hasDefaultStores);
                        case MOVED -> unverified.add(directory.resolve("snapshots") + ": " + description);
                        case DIVERGED -> unverified.add("the state was outvoted: " + description);
                        case CORRUPT -> {} // each corrupt file is listed already
                    }
                });
    }

    private void gap(Path directory, String description, boolean hasDefaultStores) {
        if (hasDefaultStores) {
            cannotStart(directory, description + STORED_ELSEWHERE);
        } else {
            unverified.add("the log is compacted, and no snapshot or state in " + directory + " covers the removed"
                    + " entries. The node cannot start unless its snapshots or state are stored elsewhere");
        }
    }

    private void cannotStart(Path directory, String reason) {
        damages.add(new LogReport.Damage(directory, 0, "a node cannot start from " + directory + ": " + reason));
    }

    /** Lists as not verified each non-empty group directory of a host that {@link #verifyGroups} has not visited. */
    void skipOtherGroups(Path data) throws IOException {
        if (Files.isDirectory(data.resolve("groups"))) {
            try (Stream<Path> groups = Files.list(data.resolve("groups"))) {
                groups.filter(group -> !visited.contains(group))
                        .sorted()
                        .forEach(group -> skip(group, "belongs to no group in the host's log"));
            }
        }
    }

    /** Lists a directory as not verified, with the reason, unless it is empty or missing. */
    void skip(Path directory, String reason) {
        String[] files = directory.toFile().list();
        if (files != null && files.length > 0) {
            unverified.add(directory + " " + reason);
        }
    }

    private void verifySnapshots(StoredFiles files) throws IOException {
        for (Path file : files.newestFirst()) {
            try {
                files.verify(file);
                snapshots++;
            } catch (IOException e) {
                if (Files.exists(file)) { // otherwise the server has replaced it meanwhile
                    damages.add(new LogReport.Damage(file, 0, ErrorText.of(e)));
                }
            }
        }
    }

    private static boolean isState(Path directory) {
        return RocksDbStates.isIn(directory)
                || Files.exists(directory.resolve("pages"))
                || Files.exists(directory.resolve("checksums"));
    }

    /** Verifies the state on disk, and describes it. Returns null if it is missing, damaged or cannot be opened. */
    private StoreDescription.@Nullable State verifyState(Path directory) throws IOException {
        listSetAside(directory);
        if (!isState(directory)) {
            skip(directory, "is neither a MapDbState nor a RocksDbState");
            return null;
        }
        try {
            StoreDescription.State state = StoreDescription.State.at(verifiedPosition(directory));
            states++;
            return state;
        } catch (DamagedStateException e) {
            damages.add(new LogReport.Damage(directory, 0, String.valueOf(e.getMessage())));
        } catch (StorageException | BadInputException e) { // a server has locked it, or RocksDB is missing
            StateDamage.notedIn(directory)
                    .ifPresentOrElse(
                            noted -> damages.add(new LogReport.Damage(directory, 0, noted)),
                            () -> unverified.add(String.valueOf(e.getMessage())));
        }
        return null;
    }

    private static Bytes verifiedPosition(Path directory) throws IOException {
        if (RocksDbStates.isIn(directory)) {
            RocksDbStates.requireLibrary("the state in " + directory);
            return RocksDbState.verify(directory);
        }
        try (MapDbState state = MapDbState.open(directory)) {
            Optional<String> damage = state.verifier().verify();
            if (damage.isPresent()) {
                throw new DamagedStateException(damage.get(), null);
            }
            return state.position();
        }
    }

    void listSetAside(Path directory) throws IOException {
        setAside.addAll(DamageRecord.setAsideIn(directory));
    }

    boolean isSound() {
        return damages.isEmpty();
    }

    /** Prints the findings, and a last line that says whether these files and the log are sound. */
    void print(LogReport log, Output out) {
        if (snapshots + states > 0) {
            out.printLine("intact: %d snapshots, %d states on disk", snapshots, states);
        }
        setAside.forEach(path -> out.println("set aside earlier: " + path));
        unverified.forEach(reason -> out.println("NOT VERIFIED: " + reason));
        damages.forEach(damage -> out.println("DAMAGE: " + damage.what()));
        String verdict = unverified.isEmpty() ? "sound" : "no damage in the verified files";
        out.println(log.isSound() && isSound() ? verdict : "DAMAGED");
    }

    /** Adds the findings on snapshots and states to the log's JSON report, and updates its field {@code sound}. */
    ObjectNode addTo(ObjectNode json) {
        damages.forEach(damage -> ReportJson.add(damage, json.withArray("damages")));
        unverified.forEach(reason -> json.withArray("notVerified").add(reason));
        setAside.forEach(path -> json.withArray("setAside").add(path.toString()));
        if (!unverified.isEmpty() && json.path("sound").asBoolean()) {
            json.putNull("sound");
        }
        return isSound() ? json : json.put("sound", false);
    }
}
