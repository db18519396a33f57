package io.raftkit.runtime.repair;

import io.raftkit.damage.DamageRecord;
import io.raftkit.runtime.startup.LocalCheckpoint;
import io.raftkit.runtime.startup.MarkedLog;
import io.raftkit.runtime.startup.NodePorts;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.Verifiable;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/** Finds a directory for the files that a node needs beside its stores. Works only after the log is recovered. */
final class LocalDirectories {
    private LocalDirectories() {}

    /** A directory that lasts as long as the node's log; empty if the log is a custom store, and no host has one. */
    static Optional<Path> ofLog(NodePorts ports) {
        return Optional.ofNullable(ports.hosting().directory()).or(() -> directoryOf(ports.log()));
    }

    /**
     * A directory for a copy of the state. A store of the application may encrypt its content, so there is none unless
     * one of RaftKit's own stores already keeps the snapshots or the commands in plain files.
     */
    static Optional<Path> forState(NodePorts ports) {
        SnapshotStore snapshots =
                ports.snapshots() instanceof LocalCheckpoint local ? local.store() : ports.snapshots();
        LogStore log = ports.log() instanceof MarkedLog marked ? marked.unwrapped() : ports.log();
        Class<?> typeOfLog = Objects.requireNonNullElse(ports.hosting().sharedLog(), log.getClass());
        return directoryOf(snapshots)
                .filter(any -> isIn("io.raftkit.snapshot", snapshots.getClass()))
                .or(() -> ofLog(ports).filter(any -> isIn("io.raftkit.storage.mapdb", typeOfLog)));
    }

    private static Optional<Path> directoryOf(Object store) {
        return Verifiable.of(store) instanceof DamageRecord files ? Optional.of(files.directory()) : Optional.empty();
    }

    /** A wrapper exposes the verifier of the store inside it, so only the class tells them apart. */
    private static boolean isIn(String module, Class<?> store) {
        return store.getName().startsWith(module + ".");
    }
}
