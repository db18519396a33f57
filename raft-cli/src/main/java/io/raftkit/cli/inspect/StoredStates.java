package io.raftkit.cli.inspect;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkit.cli.backup.RocksDbStates;
import io.raftkit.cli.terminal.Output;
import io.raftkit.damage.DamageRecord;
import io.raftkit.damage.StateDamage;
import io.raftkit.error.DamagedStateException;
import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.runtime.startup.StoreCheck;
import io.raftkit.runtime.state.Outvoted;
import io.raftkit.server.setup.BadInputException;
import io.raftkit.server.setup.ErrorText;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.storage.mapdb.LogReport;
import io.raftkit.storage.mapdb.MapDbState;
import io.raftkit.storage.rocksdb.RocksDbState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Verifies the snapshots and states beside a log, and that the log continues one of them. */
final class StoredStates {
    private final List<LogReport.Damage> damages = new ArrayList<>();
    private final List<String> unverified = new ArrayList<>();
    private final List<Path> setAside = new ArrayList<>();
    private final Set<Path> visited = new HashSet<>();
    private int snapshots;
    private int states;

    /** Verifies those of a lone node, or of one group of a host. */
    void verify(Path data, LogReport log, boolean isOfHost) throws IOException {
        Path directory = isOfHost
                ? data.resolve("groups")
                        .resolve(log.owner().group() + "-" + log.owner().incarnation())
                : data;
        visited.add(directory);
        if (isOfHost) {
            skip(directory.resolve("log"), "is a group's own log");
        }
        int findings = damages.size() + unverified.size();
        Path state = directory.resolve("state");
        long covered = Math.max(verifySnapshots(directory.resolve("snapshots")), verifyState(state));
        LogId base = log.shape().base();
        if (covered < base.index() && findings == damages.size() + unverified.size()) {
            String gap = "the log begins after entry " + base + ", and no snapshot or state there reaches it";
            if (isState(state)) {
                damages.add(new LogReport.Damage(directory, 0, directory + " is damaged: " + gap));
            } else {
                unverified.add(directory + ": " + gap + ". Unless the server has other stores, it cannot start");
            }
        }
    }

    /** Notes the groups of a host that {@link #verify} was not called for. */
    void skipOtherGroups(Path data) throws IOException {
        if (Files.isDirectory(data.resolve("groups"))) {
            try (Stream<Path> groups = Files.list(data.resolve("groups"))) {
                groups.filter(group -> !visited.contains(group))
                        .sorted()
                        .forEach(group -> skip(group, "belongs to no group in the host's log"));
            }
        }
    }

    /** Notes a directory that is not read, if it has files. */
    void skip(Path directory, String reason) {
        String[] files = directory.toFile().list();
        if (files != null && files.length > 0) {
            unverified.add(directory + " " + reason);
        }
    }

    /** Returns the last entry of the newest intact one. */
    private long verifySnapshots(Path directory) throws IOException {
        listSetAside(directory);
        long covered = 0;
        for (Path file : Files.isDirectory(directory) ? SnapshotArchive.list(directory) : List.<Path>of()) {
            try {
                covered = Math.max(
                        covered, SnapshotArchive.verify(file, read -> {}).index());
                snapshots++;
            } catch (IOException e) {
                if (Files.exists(file)) { // otherwise the server has replaced it meanwhile
                    damages.add(new LogReport.Damage(file, 0, ErrorText.of(e)));
                }
            }
        }
        try (SnapshotStore store = FileSnapshotStore.open(directory)) {
            if (!store.note().equals(Outvoted.MOVED)) {
                Outvoted.of(NodeId.of("it"), store.note(), covered)
                        .ifPresent(mark -> unverified.add(
                                "the state was outvoted: " + mark.difference().description()));
            }
        }
        return covered;
    }

    private static boolean isState(Path directory) {
        return RocksDbStates.isIn(directory)
                || Files.exists(directory.resolve("pages"))
                || Files.exists(directory.resolve("checksums"));
    }

    /** Returns its last entry; 0 if that is not known. */
    private long verifyState(Path directory) throws IOException {
        listSetAside(directory);
        if (!isState(directory)) {
            skip(directory, "is neither a MapDbState nor a RocksDbState");
            return 0;
        }
        try {
            long index = StoreCheck.indexOf(verifiedPosition(directory));
            states++;
            return index;
        } catch (DamagedStateException e) {
            damages.add(new LogReport.Damage(directory, 0, String.valueOf(e.getMessage())));
        } catch (StorageException | BadInputException e) { // a server has locked it, or RocksDB is missing
            StateDamage.notedIn(directory)
                    .ifPresentOrElse(
                            noted -> damages.add(new LogReport.Damage(directory, 0, noted)),
                            () -> unverified.add(String.valueOf(e.getMessage())));
        }
        return 0;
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

    /** Prints the findings, and the verdict on them and the log. */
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

    /** Adds the findings to those of the log. */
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
