package io.raftkit.runtime.divergence;

import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.checksum.InitialStateDigest;
import io.raftkit.runtime.checksum.StateDigest;
import io.raftkit.runtime.evidence.Statement.FirstState;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Risks;
import io.raftkit.runtime.session.ReplicatedState;
import io.raftkit.runtime.snapshot.StateHasher;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares the members' states before entry 1, on the apply loop. The leader puts its {@link InitialStateDigest} into
 * the log, and another member only if its own differs. The leader reports a difference, but no member is marked as
 * wrong: if only one member was started with existing data, the minority is right.
 */
@NodeScope
final class FirstStates {
    private static final Log LOG = Log.of(FirstStates.class);
    private static final String SUBJECT = "first states";

    private final NodeSettings settings;
    private final InitialStateDigest own;
    private final ReplicatedState state;
    private final StateHasher hasher;
    private final Risks risks;
    private String reported = "";
    private volatile List<ReplicaDifference> differences = List.of();

    @Inject
    FirstStates(NodeSettings settings, InitialStateDigest own, ReplicatedState state, StateHasher hasher, Risks risks) {
        this.settings = settings;
        this.own = own;
        this.state = state;
        this.hasher = hasher;
        this.risks = risks;
    }

    /**
     * The members whose initial {@code StateRows} differ from this leader's. Digests of captured bytes prove no
     * difference, so they are only reported as a {@link Risk}. From any thread.
     */
    List<ReplicaDifference> differences() {
        return differences;
    }

    /** What the log has yet to learn of this node; null if nothing. */
    @Nullable
    FirstState statement(boolean isLeader) {
        FirstState present = new FirstState(settings.self(), settings.levels().application(), own.digest());
        Map<NodeId, FirstState> logged = state.disputes().firstStates();
        if (logged.containsKey(settings.self())) {
            return present.equals(logged.get(settings.self())) ? null : present;
        }
        if (present.digest().isEmpty()) {
            return null;
        }
        boolean isFirst = isLeader && logged.values().stream().noneMatch(each -> each.version() == present.version());
        return isFirst || doDiffer() ? present : null;
    }

    boolean doDiffer() {
        return !differing(hasher.isRepeatable().orElse(false)).isEmpty();
    }

    boolean hasPlans(boolean isLeader) {
        return asksIfRepeatable() || statement(isLeader) != null;
    }

    /** Whether captures differ so little that a timestamp may be the cause, which a repeated capture would show. */
    private boolean asksIfRepeatable() {
        return hasher.isRepeatable().isEmpty()
                && !hasher.hasFailed()
                && differing(true).size() > differing(false).size();
    }

    private Map<NodeId, StateDigest> differing(boolean countsCloseOnes) {
        StateDigest ours = StateDigest.decode(own.digest());
        Map<NodeId, StateDigest> differing = new TreeMap<>();
        for (FirstState other : state.disputes().firstStates().values()) {
            StateDigest theirs = StateDigest.decode(other.digest());
            if (ours != null
                    && theirs != null
                    && !other.member().equals(settings.self())
                    && other.version() == settings.levels().application()
                    && ours.differsFrom(theirs)
                    && (countsCloseOnes || !ours.isCloseTo(theirs))) {
                differing.put(other.member(), theirs);
            }
        }
        return differing;
    }

    /** Discards this node's digest, because an operator has declared this node's state right. */
    void accept() {
        own.forget();
    }

    /** Updates the report. A test of the capture, which pauses no writes, may run {@code next} later. */
    void update(boolean isLeader, Runnable next) {
        if (asksIfRepeatable()) {
            hasher.testRepetition(false, next);
        }
        StateDigest ours = StateDigest.decode(own.digest());
        Map<NodeId, StateDigest> differing = differing(hasher.isRepeatable().orElse(false));
        if (!isLeader || ours == null || differing.isEmpty()) {
            reported = "";
            differences = List.of();
            risks.end(SUBJECT);
            return;
        }
        String others = differing.entrySet().stream()
                .map(each -> each.getKey() + " with " + each.getValue().amount())
                .collect(Collectors.joining(", "));
        String text = "the members began with different data: " + settings.self() + " with " + ours.amount() + ", "
                + others + ". The log carries only changes: back up the member that has the right data, and restore"
                + " that as a new cluster. Backups.create imports existing data";
        if (ours.kind() == StateDigest.Kind.ROWS) {
            differences = differing.keySet().stream()
                    .map(id -> new ReplicaDifference(id, 1, 1, text))
                    .toList();
        } else {
            risks.begin(SUBJECT, Risk.Kind.REPLICAS_DIFFER, text + ". If only their captures differ, see StateRows");
        }
        if (!text.equals(reported)) {
            reported = text;
            LOG.error("{}: {}", settings, text);
        }
    }
}
