package io.raftkit.recovery;

import io.raftkit.consensus.Quorum;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/**
 * The durable state of a {@link Survivor}: a member of a cluster that has lost its majority. In the natural order, the
 * greatest value is the most complete: its last entry has the highest term, or the highest index in that term (§5.4.1).
 *
 * @param incarnation identifies its log among all that the node has had
 * @param term the last term that it has entered
 * @param last its last entry, in the log or in a snapshot; {@link LogId#ZERO} if it has no data
 * @param timestamp the leader's time of that entry, in milliseconds since 1970
 * @param snapshot the last entry that its latest snapshot covers; {@link LogId#ZERO} if it has no snapshot
 * @param configuration the latest configuration in its log or snapshot
 */
public record Evidence(
        NodeId node,
        Incarnation incarnation,
        long term,
        LogId last,
        long timestamp,
        LogId snapshot,
        Configuration configuration)
        implements Comparable<Evidence> {
    private static final Comparator<Evidence> ORDER = Comparator.comparing(Evidence::last)
            .thenComparingLong(Evidence::term)
            .thenComparing(Evidence::node);

    @Override
    public int compareTo(Evidence other) {
        return ORDER.compare(this, other);
    }

    /** The address of this server as the configuration has it. */
    public Optional<String> address() {
        return configuration.member(node).map(Member::address);
    }

    /**
     * Whether these survivors are a majority of the voters in this one's configuration. They can then elect a leader,
     * and nothing needs to be recovered.
     */
    public boolean isMajorityOf(Collection<Evidence> survivors) {
        return Quorum.of(configuration)
                .holds(voter -> survivors.stream()
                        .anyMatch(survivor -> survivor.node.equals(voter)
                                && configuration.isVoter(voter, survivor.incarnation)
                                && survivor.configuration.clusterId().equals(configuration.clusterId())));
    }
}
