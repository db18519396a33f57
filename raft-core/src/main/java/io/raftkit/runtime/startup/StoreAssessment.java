package io.raftkit.runtime.startup;

import io.raftkit.error.DamagedStateException;
import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.runtime.state.DivergenceMarker;
import java.io.IOException;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether stored data can be used. It reads only a {@link StoreDescription}, and neither locks nor changes a
 * store, so tools can use it beside a running server. Each caller only decides which findings it tolerates.
 */
public final class StoreAssessment {

    /** What can be wrong with stored data. */
    public enum Finding {
        /** The snapshots were moved to another store, and are out of date. */
        MOVED,
        /** The snapshots or the state belong to another node, group or cluster than the log. */
        FOREIGN,
        /** The log continues no snapshot or state, and no peer can be asked for one. */
        GAP,
        /** A snapshot or the state is corrupt. */
        CORRUPT,
        /** The starting point has a state that is proven to differ from that of a majority of the voters. */
        DIVERGED
    }

    private final @Nullable StartingPoint start;
    private final Map<Finding, String> findings;

    private StoreAssessment(@Nullable StartingPoint start, Map<Finding, String> findings) {
        this.start = start;
        this.findings = Collections.unmodifiableMap(findings);
    }

    /** Assesses stores. Moved or foreign stores get no further findings, which would describe the wrong data. */
    public static StoreAssessment of(StoreDescription stored) throws IOException {
        NodeId self = stored.log().self();
        Bytes note = stored.snapshots().note();
        if (note.equals(DivergenceMarker.MOVED)) {
            String moved = "the content of this snapshot store was moved to another store, and is out of date here:"
                    + " use that store, or move it back";
            return new StoreAssessment(null, Map.of(Finding.MOVED, moved));
        }
        Snapshot latest = stored.snapshots().latest();
        Optional<String> mismatch = new StoreOwnership(stored).mismatch(latest);
        if (mismatch.isPresent()) {
            return new StoreAssessment(null, Map.of(Finding.FOREIGN, mismatch.get()));
        }
        StartingPoint start =
                StartingPoint.of(stored, latest == null || stored.snapshots().isIgnored(latest) ? null : latest);
        Map<Finding, String> findings = new EnumMap<>(Finding.class);
        stored.damage().ifPresent(damage -> findings.put(Finding.CORRUPT, damage));
        gap(stored, start).ifPresent(gap -> findings.put(Finding.GAP, gap));
        DivergenceMarker.of(self, note, start == null ? 0 : start.index())
                .ifPresent(marker ->
                        findings.put(Finding.DIVERGED, marker.difference().description()));
        return new StoreAssessment(start, findings);
    }

    private static Optional<String> gap(StoreDescription stored, @Nullable StartingPoint start) {
        LogId base = stored.log().content().base();
        if (stored.state().isUnread() || (start != null && start.index() >= base.index())) {
            return Optional.empty();
        }
        if (start == null) {
            return stored.damage().map(StartingPoint::withoutSource);
        }
        Snapshot snapshot = start.snapshot();
        return Optional.of(stored.log().self() + ": the log begins after " + base + ", but the latest snapshot "
                + (snapshot == null ? "is missing" : "ends at " + snapshot.lastIncluded())
                + ": restore the snapshot, or the files of a state machine that keeps its state on disk; or give"
                + " this server empty stores and re-add it as a learner");
    }

    /** The findings with their descriptions, the most serious first. */
    public Map<Finding, String> findings() {
        return findings;
    }

    /** Throws {@link StorageException} for the most serious finding that is not among {@code tolerated}. */
    public void tolerateOnly(Finding... tolerated) {
        findings.forEach((finding, description) -> {
            if (!List.of(tolerated).contains(finding)) {
                throw refusal(finding, description);
            }
        });
    }

    private StorageException refusal(Finding finding, String description) {
        return switch (finding) {
            case MOVED, FOREIGN -> new StorageException(description);
            case GAP, CORRUPT ->
                findings.containsKey(Finding.CORRUPT)
                        ? new DamagedStateException(description, null)
                        : new StorageException(description);
            case DIVERGED ->
                new StorageException("this server was outvoted: " + description
                        + ". Use the directory of another member, or 'raftkit member accept' after a false alarm");
        };
    }

    /**
     * The point from which a node starts. It tolerates corruption and divergence, which a running node can repair.
     *
     * @throws StorageException for any other finding
     */
    public StartingPoint startingPoint() {
        tolerateOnly(Finding.CORRUPT, Finding.DIVERGED);
        return Objects.requireNonNull(start);
    }
}
