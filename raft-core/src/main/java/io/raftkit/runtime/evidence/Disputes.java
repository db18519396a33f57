package io.raftkit.runtime.evidence;

import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.runtime.evidence.Statement.Claim;
import io.raftkit.runtime.evidence.Statement.Dispute;
import io.raftkit.runtime.evidence.Statement.FirstState;
import io.raftkit.runtime.evidence.Statement.Mismatch;
import io.raftkit.runtime.evidence.Statement.Notice;
import io.raftkit.runtime.evidence.Statement.Reason;
import io.raftkit.runtime.evidence.Statement.Testimony;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The table that follows from the {@link Statement}s in the log. Each member derives the same one, and snapshots carry
 * it.
 *
 * <pre>
 *   40  n1 claims entries 1 to 38       n3 has another checksum
 *   41  n3 disputes them                n1 and n3 are suspects; all members hash their states here
 *   42  n2 testifies
 *   43  n1 testifies                    n1 has a majority, and is clear
 *   44  n3 testifies                    n3 is clear if its hash equals theirs, and otherwise outvoted
 * </pre>
 *
 * <p>One round runs at a time. After each testimony, {@link Evidence} judges all members again, by their standings
 * before the round and its testimonies so far. So the order of the testimonies does not matter, and a round needs no
 * end.
 */
public final class Disputes {
    private ClusterId cluster = ClusterId.NONE;
    private long claimedTo;
    private long round;
    private long settledTo;
    private long agreedTo;
    private long hashedAt;
    private boolean isRoutine;
    private boolean doResultsVary;
    private boolean haveSchemasDiffered;
    private @Nullable Mismatch mismatch;
    private final Map<NodeId, Testimony> testimonies = new TreeMap<>();
    private final Map<NodeId, FirstState> firstStates = new TreeMap<>();

    // Only the standings that are not clear.
    private final Map<NodeId, Standing> before = new TreeMap<>();
    private final Map<NodeId, Standing> standings = new TreeMap<>();

    /** This table, or an empty one after a restore or a recovery has begun another cluster. */
    public Disputes of(ClusterId present) {
        Disputes table = cluster.equals(present) ? this : new Disputes();
        table.cluster = present;
        return table;
    }

    /** Applies the statement in the entry at {@code index}. */
    public void apply(long index, Statement statement, Configuration members) {
        NodeId member = statement.member();
        if (!members.concerns(member)) {
            return;
        }
        switch (statement) {
            case Claim claim -> claimedTo = Math.max(claimedTo, claim.last());
            case Dispute dispute -> {
                if (dispute.after() == round) {
                    open(index, dispute, members);
                }
            }
            case Testimony testimony -> {
                if (testimony.round() == round) {
                    testimonies.put(member, testimony);
                    judge(members, false);
                }
            }
            case Notice notice -> {
                set(standings, member, notice.standing());
                begin(index);
                settledTo = index;
            }
            case FirstState first ->
                firstStates.compute(member, (_, _) -> first.digest().isEmpty() ? null : first);
        }
    }

    private void open(long index, Dispute dispute, Configuration members) {
        if (dispute.reason() == Reason.OVERDUE) {
            judge(members, true);
        }
        Mismatch disputed = dispute.mismatch();
        if (disputed != null) {
            mismatch = disputed;
            List<NodeId> parties = List.of(dispute.member(), disputed.claimant());
            parties.stream()
                    .filter(members::concerns)
                    .forEach(party ->
                            set(standings, party, Evidence.suspect(party, standingOf(party), parties, disputed)));
        }
        begin(index);
        hashedAt = index;
        isRoutine = dispute.reason() == Reason.ROUTINE && standings.isEmpty();
        doResultsVary |= dispute.reason() == Reason.VARIATION;
        settledTo = switch (dispute.reason()) {
            case RESULTS, REPLAY, VARIATION -> index;
            case ROUTINE, RETRIAL, OVERDUE -> settledTo;
        };
    }

    /** Ends the running round, whose verdicts stand. */
    private void begin(long index) {
        round = index;
        testimonies.clear();
        before.clear();
        before.putAll(standings);
        mismatch = standings.isEmpty() ? null : mismatch;
    }

    private void judge(Configuration members, boolean isOverdue) {
        for (NodeId member : testimonies.keySet()) {
            Evidence evidence = evidenceOn(member, members);
            set(standings, member, evidence.judge(isOverdue));
            doResultsVary |= evidence.provesThatResultsVary();
            agreedTo = evidence.isUnanimous() ? round : agreedTo;
        }
    }

    private static void set(Map<NodeId, Standing> target, NodeId member, Standing standing) {
        target.compute(member, (_, _) -> standing.isClear() ? null : standing);
    }

    /** What the running round shows about a member, which must have testified in it. */
    public Evidence evidenceOn(NodeId member, Configuration members) {
        return new Evidence(member, members, this, before);
    }

    /**
     * Applies the configuration at {@code index}. It ends the running round, so that a round counts the votes of one
     * configuration. A member that is added again with an empty disk does not inherit its verdict.
     */
    public void reconfigure(long index, @Nullable Configuration previous, Configuration members) {
        Predicate<NodeId> isGone = id -> !members.concerns(id)
                || members.member(id)
                        .filter(member -> previous != null && !previous.isOf(id, member.incarnation()))
                        .isPresent();
        standings.keySet().removeIf(isGone);
        firstStates.keySet().removeIf(isGone);
        begin(index);
        if (previous == null || !previous.levels().equals(members.levels()) || settledTo == 0) {
            settledTo = index;
            claimedTo = index;
            doResultsVary = false;
        }
    }

    /**
     * Follows the declared schemas of the state.
     *
     * @param isNewActive whether other schemas have become active
     * @param doDiffer whether a member has other schemas than the active ones, or than another member
     */
    public void declared(boolean isNewActive, boolean doDiffer) {
        haveSchemasDiffered = doDiffer || (haveSchemasDiffered && !isNewActive);
    }

    /** The last entry that a claim covers. */
    public long claimedTo() {
        return claimedTo;
    }

    /** The entry that has begun the running round, or has ended the last one. */
    public long round() {
        return round;
    }

    /** The entry of the last round. */
    public long hashedAt() {
        return hashedAt;
    }

    public boolean isRoutine() {
        return isRoutine;
    }

    /**
     * The last entry after which all members have begun their checksums anew: that of disputed or overridden results,
     * of a notice, or of new levels. So a difference that was repaired does not show in later claims.
     */
    public long settledTo() {
        return settledTo;
    }

    /** The last round in which all voters had the same declared states. */
    long agreedTo() {
        return agreedTo;
    }

    /** Whether members with equal states have had different results, since the active version became active. */
    public boolean doResultsVary() {
        return doResultsVary;
    }

    /**
     * Whether declared states with equal schemas must be equal. After a rollback they need not be, because the new
     * version may have dropped the values of a field that it ignores.
     */
    public boolean mustStatesBeEqual() {
        return !haveSchemasDiffered;
    }

    /** The entries whose checksums the members compare in their testimonies; null if there are none. */
    public @Nullable Mismatch mismatch() {
        return mismatch;
    }

    /** Those of the running round. */
    public Map<NodeId, Testimony> testimonies() {
        return Collections.unmodifiableMap(testimonies);
    }

    public Map<NodeId, FirstState> firstStates() {
        return Collections.unmodifiableMap(firstStates);
    }

    public Standing standingOf(NodeId member) {
        return standings.getOrDefault(member, Standing.CLEAR);
    }

    /** The standings that are not clear. */
    public Collection<Standing> open() {
        return Collections.unmodifiableCollection(standings.values());
    }

    public void writeTo(DataOutputStream target) throws IOException {
        target.writeLong(cluster.value().getMostSignificantBits());
        target.writeLong(cluster.value().getLeastSignificantBits());
        for (long index : new long[] {claimedTo, round, settledTo, agreedTo, hashedAt}) {
            target.writeLong(index);
        }
        for (boolean flag : new boolean[] {isRoutine, doResultsVary, haveSchemasDiffered}) {
            target.writeBoolean(flag);
        }
        Statements.write(mismatch, target);
        List<Statement> statements = new ArrayList<>(testimonies.values());
        statements.addAll(firstStates.values());
        before.forEach((member, standing) -> statements.add(new Notice(member, standing)));
        target.writeInt(statements.size());
        standings.forEach((member, standing) -> statements.add(new Notice(member, standing)));
        target.writeInt(statements.size());
        for (Statement statement : statements) {
            Statements.write(statement, target);
        }
    }

    public static Disputes readFrom(DataInputStream source) throws IOException {
        Disputes table = new Disputes();
        table.cluster = new ClusterId(new UUID(source.readLong(), source.readLong()));
        table.claimedTo = source.readLong();
        table.round = source.readLong();
        table.settledTo = source.readLong();
        table.agreedTo = source.readLong();
        table.hashedAt = source.readLong();
        table.isRoutine = source.readBoolean();
        table.doResultsVary = source.readBoolean();
        table.haveSchemasDiffered = source.readBoolean();
        try {
            table.mismatch = Statements.mismatch(source);
            int firstStanding = source.readInt();
            for (int at = 0, count = source.readInt(); at < count; at++) {
                switch (Statements.read(source)) {
                    case Testimony testimony -> table.testimonies.put(testimony.member(), testimony);
                    case FirstState first -> table.firstStates.put(first.member(), first);
                    case Notice(NodeId member, Standing standing) ->
                        (at < firstStanding ? table.before : table.standings).put(member, standing);
                    case Claim _, Dispute _ -> throw new IllegalArgumentException("a table stores no such statement");
                }
            }
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new IOException("the snapshot is damaged: its verdicts cannot be read", e);
        }
        return table;
    }
}
