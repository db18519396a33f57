package io.raftkit.runtime.upgrade;

import io.raftkit.consensus.RestoredMembers;
import io.raftkit.deployment.Lineage;
import io.raftkit.error.StorageException;
import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.Levels;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Snapshot;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.session.ReplicatedState;
import io.raftkit.runtime.startup.NodePorts;
import io.raftkit.runtime.startup.StartingPoint;
import io.raftkit.runtime.version.Declarations;
import io.raftkit.runtime.version.LocalSchemas;
import io.raftkit.runtime.version.Rollout;
import io.raftkit.session.SessionRequest;
import jakarta.inject.Inject;
import java.io.IOException;
import java.util.List;

/** Refuses the start of an application that would misread what its node has stored. Changes nothing (ADR 0055). */
public final class SchemaCheck {
    private final NodeSettings settings;
    private final NodePorts ports;
    private final RecoveredLog log;
    private final LocalSchemas schemas;
    private final Rollout rollout;

    /** Whether the log has a command or a version declaration after the snapshot. */
    private boolean isUsed;

    @Inject
    SchemaCheck(NodeSettings settings, NodePorts ports, RecoveredLog log, LocalSchemas schemas, Rollout rollout) {
        this.settings = settings;
        this.ports = ports;
        this.log = log;
        this.schemas = schemas;
        this.rollout = rollout;
    }

    /**
     * Throws if this application's schemas or names of state machines conflict with those at the end of the log, or if
     * it cannot read the snapshot. Otherwise starts the rollout.
     *
     * @param latest the last configuration in the log
     */
    public void run(StartingPoint start, Configuration latest) {
        if (!(schemas.areKnown() || schemas.hasNames() || schemas.outputs().areKnown())
                || !start.hasState()
                || latest.levels().features() < Levels.SHAPES) {
            rollout.start(Declarations.NONE, latest);
            return;
        }
        Snapshot snapshot = start.snapshot();
        Declarations first = snapshot == null ? Declarations.NONE : in(snapshot);
        Declarations last = snapshot == null
                ? follow(first, latest, LogId.ZERO)
                : follow(first, snapshot.metadata().configuration(), snapshot.lastIncluded());
        schemas.requireNames(last);
        // A backup contains the version declarations of its former cluster's members, which no longer apply.
        boolean areFormer = snapshot != null && isBackup(snapshot) && !isUsed;
        rollout.requireCompatibleWith(areFormer ? last.withoutMembers() : last);
        schemas.requireRestorable(first.inForce());
        rollout.start(schemas.areKnown() ? last : Declarations.NONE, latest);
    }

    private static boolean isBackup(Snapshot snapshot) {
        Configuration configuration = snapshot.metadata().configuration();
        return RestoredMembers.areIn(configuration)
                || (Lineage.isRestored(configuration.clusterId())
                        && configuration.members().size() == 1
                        && snapshot.metadata().configurationIndex() == snapshot.index());
    }

    private Declarations in(Snapshot snapshot) {
        try {
            return ReplicatedState.declarationsAt(snapshot, ports.application(), ports.snapshots());
        } catch (IOException e) {
            throw new StorageException(
                    settings + ": the snapshot up to " + snapshot.lastIncluded() + " cannot be restored: " + e, e);
        }
    }

    /**
     * The members' declared versions and schemas at the end of the log. Uncommitted entries count, because schemas
     * become active only after all members have declared them.
     */
    private Declarations follow(Declarations first, Configuration ofFirst, LogId after) {
        Declarations declarations = first;
        Configuration configuration = ofFirst;
        long index = log.contains(after) ? after.index() : log.lastIndex();
        while (index < log.lastIndex()) {
            List<LogEntry> batch =
                    ports.log().read(index, log.lastIndex(), settings.config().maxBatchBytes());
            if (batch.isEmpty()) {
                throw new StorageException(settings + ": entry " + (index + 1) + " is not in the log store");
            }
            for (LogEntry entry : batch) {
                isUsed |= entry.type() == EntryType.COMMAND
                        || (entry.type() == EntryType.SESSION
                                && (SessionRequest.hasCommand(entry.payload()) || Declarations.dependOn(entry)));
                Configuration before = configuration;
                if (entry.type() == EntryType.CONFIGURATION) {
                    configuration = Configuration.decode(entry.payload());
                }
                if (Declarations.dependOn(entry)) {
                    declarations = declarations.after(entry, before, configuration);
                }
            }
            index += batch.size();
        }
        return declarations;
    }
}
