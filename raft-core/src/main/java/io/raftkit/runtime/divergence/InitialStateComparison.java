package io.raftkit.runtime.divergence;

import io.raftkit.consensus.Message.ChecksumsResponse;
import io.raftkit.consensus.Message.RequestChecksums;
import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.checksum.InitialStateDigest;
import io.raftkit.runtime.checksum.StateDigest;
import io.raftkit.runtime.checksum.StateHash;
import io.raftkit.runtime.divergence.LeaderComparison.Reach;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.node.Risks;
import io.raftkit.runtime.snapshot.StateHasher;
import jakarta.inject.Inject;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares the leader's {@link InitialStateDigest} with those of its followers, on the apply loop. A difference is only
 * reported, and no member is marked as wrong: if only one member was started with existing data, the minority is right.
 */
@NodeScope
final class InitialStateComparison {
    /** Requests the initial digest, encoded as an empty range of entries.  */
    static final RequestChecksums REQUEST = new RequestChecksums(2, 0, null);

    private static final Log LOG = Log.of(InitialStateComparison.class);
    private static final String SUBJECT = "first states";

    private final NodeSettings settings;
    private final InitialStateDigest own;
    private final Peers peers;
    private final Risks risks;

    /** The followers that need not be asked again while they stay connected. */
    private final Set<NodeId> settled = new HashSet<>();

    private final Map<NodeId, StateDigest> differing = new TreeMap<>();
    /**
     * The followers whose initial capture differs so little that an embedded timestamp could be the cause. A
     * {@link StateSurvey} decides whether their states really differ.
     */
    private final Map<NodeId, StateDigest> doubtful = new TreeMap<>();

    private String reported = "";
    private volatile List<ReplicaDifference> differences = List.of();

    @Inject
    InitialStateComparison(NodeSettings settings, InitialStateDigest own, Peers peers, Risks risks) {
        this.settings = settings;
        this.own = own;
        this.peers = peers;
        this.risks = risks;
    }

    static boolean isAnswer(ChecksumsResponse response) {
        return response.firstIndex() == REQUEST.firstIndex() && response.lastIndex() == REQUEST.lastIndex();
    }

    /**
     * The followers whose initial {@code StateRows} differ from this node's. Digests of captured bytes prove no
     * difference, so they are only reported as a {@link Risk}. From any thread.
     */
    List<ReplicaDifference> differences() {
        return differences;
    }

    void round(Map<NodeId, Reach> followers) {
        settled.retainAll(followers.keySet());
        differing.keySet().retainAll(followers.keySet());
        doubtful.keySet().retainAll(followers.keySet());
        followers.forEach((id, reach) -> {
            if (reach != Reach.NOW) {
                repeat(id);
            } else if (!settled.contains(id) && !own.digest().isEmpty()) {
                peers.send(id, REQUEST);
            }
        });
        report();
    }

    /** The digest of this node's initial state; null if it is unknown. */
    @Nullable
    StateDigest ours() {
        return StateDigest.decode(own.digest());
    }

    void repeat(NodeId follower) {
        settled.remove(follower);
    }

    void answer(NodeId leader) {
        int version = settings.levels().application();
        peers.send(
                leader, new ChecksumsResponse(REQUEST.firstIndex(), REQUEST.lastIndex(), own.digest(), version, null));
    }

    void onResponse(NodeId from, ChecksumsResponse response) {
        StateDigest ours = ours();
        StateDigest theirs = StateDigest.decode(response.checksums());
        boolean isSameVersion =
                response.applicationVersion() == settings.levels().application();
        if (isSameVersion && ours != null && theirs != null && ours.differsFrom(theirs)) {
            boolean isCertain = !ours.isCloseTo(theirs) || theirs.equals(differing.get(from));
            if (isCertain) {
                differing.put(from, theirs);
            } else if (!settled.contains(from)) {
                doubtful.put(from, theirs);
            }
        } else {
            doubtful.remove(from);
            differing.remove(from);
            settled.add(from);
        }
        report();
    }

    boolean needsSurvey() {
        return !doubtful.isEmpty();
    }

    /**
     * Whether the capture of a {@link #doubtful} follower differs in content from this node's. That proves a difference
     * only if one state always yields the same content, which the caller must then test.
     */
    boolean dependsOnRepeatable(Evidence found) {
        return doubtful.keySet().stream()
                .filter(found.reports()::containsKey)
                .anyMatch(id -> found.own().differsInContentFrom(found.hashOf(id)));
    }

    /**
     * Resolves the {@link #doubtful} followers by the hashes of a {@link StateSurvey}. A leader does not pause writes
     * to test whether one state always yields the same capture; while that is unknown, a follower whose capture differs
     * but has the same length stays doubtful.
     */
    void surveyed(Evidence found, StateHasher hasher) {
        for (NodeId id : found.reports().keySet()) {
            StateDigest first = doubtful.remove(id);
            if (first == null) {
                continue;
            }
            StateHash ours = found.own();
            StateHash theirs = found.hashOf(id);
            boolean isOfData = hasher.isRepeatable()
                    .orElse(ours.unordered().size() != theirs.unordered().size());
            if (ours.differsExactlyFrom(theirs) || (ours.differsInContentFrom(theirs) && isOfData)) {
                differing.put(id, first);
            } else if (ours.differsInContentFrom(theirs)
                    && hasher.isRepeatable().isEmpty()) {
                doubtful.put(id, first);
            } else {
                differing.remove(id);
                settled.add(id);
            }
        }
        report();
    }

    /** Discards this node's digest and ends the report, because an operator has declared this node's state right. */
    void accept() {
        own.forget();
        doubtful.clear();
        report();
    }

    private void report() {
        StateDigest ours = ours();
        if (ours == null || differing.isEmpty()) {
            reported = "";
            differences = List.of();
            risks.end(SUBJECT);
            return;
        }
        String others = differing.entrySet().stream()
                .map(each -> each.getKey() + " with " + each.getValue().amount())
                .collect(Collectors.joining(", "));
        String text = "the members began with different data: " + settings.self() + " with " + ours.amount()
                + ", "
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
