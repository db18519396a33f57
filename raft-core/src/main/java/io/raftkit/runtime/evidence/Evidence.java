package io.raftkit.runtime.evidence;

import static io.raftkit.runtime.checksum.RunChecksums.UNKNOWN;

import io.raftkit.model.Configuration;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.runtime.checksum.StateDigest;
import io.raftkit.runtime.checksum.StateHash;
import io.raftkit.runtime.evidence.Statement.Mismatch;
import io.raftkit.runtime.evidence.Statement.Progress;
import io.raftkit.runtime.evidence.Statement.Testimony;
import io.raftkit.runtime.node.Outvoting;
import io.raftkit.runtime.state.Divergence;
import io.raftkit.runtime.state.Divergence.Verdict;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the testimonies of one round prove about one member.
 *
 * <pre>
 *   its state is                            the member
 *   equal to the majority's                 is clear
 *   proven to differ from the majority's    is outvoted
 *   neither, but its results or its state   is suspected until the round is complete or overdue, and then reports
 *     have no majority                      the difference
 * </pre>
 *
 * <p>A member is a witness unless it got its state from another member at or after the first difference: a copy of a
 * wrong state agrees with its source, and proves nothing. Once an operator has accepted a state, no member counts
 * against it, until the states are equal or all other members have been rebuilt or accepted too.
 */
public final class Evidence {
    /** The most members that a description lists on each side, so that it fits into a line. */
    private static final int MAX_NAMES = 5;

    private final Testimony own;
    private final Configuration members;
    private final Disputes table;
    private final Map<NodeId, Standing> before;
    private final Standing standing;
    private final @Nullable Divergence open;
    private final Collection<Testimony> all;

    /** The testimonies with a hash; none if this member's state is not compared. */
    private final List<Testimony> hashed;

    Evidence(NodeId member, Configuration members, Disputes table, Map<NodeId, Standing> before) {
        this.own = Objects.requireNonNull(table.testimonies().get(member));
        this.members = members;
        this.table = table;
        this.before = before;
        this.standing = before.getOrDefault(member, Standing.CLEAR);
        this.open = standing.divergence();
        this.all = table.testimonies().values();
        boolean comparesStates = own.hash() != null && own.outvoting() != Outvoting.NEVER;
        this.hashed = all.stream()
                .filter(each -> comparesStates && each.hash() != null)
                .toList();
    }

    /** The standing of a party to a dispute about results. */
    static Standing suspect(NodeId party, Standing standing, List<NodeId> parties, Mismatch mismatch) {
        if (standing.divergence() != null) {
            return standing;
        }
        String text = list(parties.stream().distinct().sorted().toList()) + " differ" + where(mismatch);
        var difference = new ReplicaDifference(party, mismatch.first(), mismatch.last(), text);
        var suspicion = new Divergence(difference, Verdict.SUSPECTED, List.of(), "");
        return new Standing(suspicion, false, standing.acceptedAt(), mismatch.last());
    }

    Standing judge(boolean isOverdue) {
        // An outvoted member is not cleared merely because a second member has diverged in the same way.
        boolean differsFromAccusers = standing.isOutvoted()
                && !select(hashed, each -> majority().contains(each.member()) && !hasOwnState(each))
                        .isEmpty();
        if (provesEqual() && !differsFromAccusers) {
            return Standing.CLEAR;
        }
        Divergence found = divergence(isOverdue);
        boolean isProven = found != null && isProven(found);
        boolean endsAcceptance =
                standing.acceptedAt() > 0 && !isProven && areOthersReplacedSince(standing.acceptedAt());
        if (endsAcceptance
                && found != null
                && areOthersReplacedSince(found.difference().firstIndex())) {
            return Standing.CLEAR;
        }
        return new Standing(found, isProven, endsAcceptance ? 0 : standing.acceptedAt(), own.round());
    }

    private @Nullable Divergence divergence(boolean isOverdue) {
        int active = members.levels().application();
        List<NodeId> ofActiveVersion = own.version() > active ? againstDeclaredState(active) : List.of();
        if (!ofActiveVersion.isEmpty()) {
            String text = own.member() + " differs from " + list(ofActiveVersion) + " in its declared state at entry ";
            long first = open == null ? own.round() : open.difference().firstIndex();
            return new Divergence(
                    new ReplicaDifference(own.member(), first, own.round(), text + own.round()),
                    Verdict.WRONG,
                    ofActiveVersion,
                    "It runs version " + own.version() + ", which must behave like version " + active
                            + " until it is active: stop the rollout, and guard each change of logic by"
                            + " context.applicationVersion() >= " + own.version());
        }
        List<NodeId> exactly = againstDeclaredState(own.version());
        if (!exactly.isEmpty()) {
            return verdict(Verdict.WRONG, exactly);
        }
        if (standing.isOutvoted()) {
            return open;
        }
        if (!isSuspect()) {
            return null;
        }
        List<NodeId> byCapture = againstCapture();
        if (!byCapture.isEmpty() && Boolean.TRUE.equals(own.isRepeatable())) {
            return verdict(Verdict.OUTVOTED, byCapture);
        }
        List<NodeId> majority = againstResults().isEmpty() ? majority() : againstResults();
        boolean isComplete = members.voters().stream().allMatch(this::isDone)
                || (hashed.isEmpty() && !majority.isEmpty())
                || (hashed.size() > 1 && !byCapture.isEmpty());
        if (isOverdue || (isComplete && isDone(own.member()) && !asksIfRepeatable())) {
            boolean isEnough = own.outvoting() == Outvoting.BY_RESULTS && !majority.isEmpty();
            return verdict(isEnough ? Verdict.OUTVOTED : Verdict.UNDECIDED, majority);
        }
        if (open != null && open.isReported()) {
            return open;
        }
        // A majority against its results makes a leader hand over, unless such differences have been harmless.
        return verdict(Verdict.SUSPECTED, table.doResultsVary() ? List.of() : majority);
    }

    private List<NodeId> majority() {
        return open == null ? List.of() : open.majority();
    }

    private boolean isDone(NodeId member) {
        Testimony testimony = table.testimonies().get(member);
        return testimony != null && testimony.progress() == Progress.DONE;
    }

    private boolean isSuspect() {
        boolean lacksStateMajority = differsExactlyWithinVersion()
                && !isMajority(select(hashed, each -> hashOf(each).hasSameDeclaredStates(hashOf(own))), members);
        if (lacksStateMajority || standing.isProven()) {
            return true;
        }
        if (open == null) {
            return lacksResultMajority();
        }
        Mismatch disputed = table.mismatch();
        return disputed == null
                || !isAbout(open, disputed)
                || !(isMajority(agreeing(), members) || (standing.isSuspected() && own.copiedAt() >= disputed.last()));
    }

    private static boolean isAbout(Divergence found, Mismatch disputed) {
        return found.difference().firstIndex() == disputed.first()
                && found.difference().lastIndex() == disputed.last();
    }

    private boolean lacksResultMajority() {
        return own.results() != UNKNOWN && agreeing().size() < voted().size() && !isMajority(agreeing(), members);
    }

    private List<NodeId> agreeing() {
        return select(all, each -> votes(each) && each.results() == own.results());
    }

    private List<NodeId> voted() {
        return select(all, this::votes);
    }

    private boolean votes(Testimony other) {
        return other.results() != UNKNOWN && !hasDifferedEarlier(other);
    }

    /** A majority that shares another checksum of the disputed results; empty if there is none. */
    private List<NodeId> againstResults() {
        return against(
                all,
                own.version(),
                each -> own.results() != UNKNOWN && each.results() != UNKNOWN && each.results() != own.results(),
                (one, other) -> one.results() == other.results());
    }

    /** Like {@link #againstResults}, but also a majority that does not count against this member. */
    private List<NodeId> otherResults() {
        return groups(all.stream().filter(this::votes).toList(), (one, other) -> one.results() == other.results())
                .stream()
                .filter(group -> votes(own) && !group.contains(own.member()) && isMajority(group, members))
                .findFirst()
                .orElse(List.of());
    }

    /** A majority that runs {@code version}, and shares another declared state; empty if there is none. */
    private List<NodeId> againstDeclaredState(int version) {
        return against(
                hashed,
                version,
                this::differsExactly,
                (one, other) -> hashOf(one).hasSameDeclaredStates(hashOf(other)));
    }

    /**
     * A majority whose captures agree with each other, but differ from this member's; empty if there is none. This
     * proves a divergence only if one state always yields the same captured content.
     */
    private List<NodeId> againstCapture() {
        return against(
                hashed,
                own.version(),
                this::differsInContent,
                (one, other) -> hashOf(one).unordered().equals(hashOf(other).unordered()));
    }

    private List<NodeId> against(
            Collection<Testimony> among,
            int version,
            Predicate<Testimony> differs,
            BiPredicate<Testimony, Testimony> agree) {
        List<Testimony> accusers = among.stream()
                .filter(each -> each.version() == version && differs.test(each) && mayAccuse(each))
                .toList();
        return groups(accusers, agree).stream()
                .filter(group -> isMajority(group, members))
                .findFirst()
                .orElse(List.of());
    }

    /**
     * False for a member with an earlier, unresolved difference, so that at most a minority is ever outvoted. Also for
     * one that started with less data than this member, which may hold the only copy of that data.
     */
    private boolean mayAccuse(Testimony other) {
        StateDigest first = StateDigest.decode(own.firstState());
        StateDigest theirFirst = StateDigest.decode(other.firstState());
        boolean beganWithLess = first != null
                && theirFirst != null
                && theirFirst.size() < first.size()
                && first.differsFrom(theirFirst);
        return standing.acceptedAt() == 0 && isWitness(other) && !hasDifferedEarlier(other) && !beganWithLess;
    }

    private boolean hasDifferedEarlier(Testimony other) {
        Divergence theirs = before.getOrDefault(other.member(), Standing.CLEAR).divergence();
        return theirs != null
                && theirs.isReported()
                && (open == null
                        || theirs.difference().lastIndex() < open.difference().lastIndex());
    }

    private boolean isWitness(Testimony other) {
        boolean isNewInVersion = open == null && table.mismatch() == null && other.version() == own.version();
        return !(isNewInVersion && other.copiedAt() > table.agreedTo())
                && before.values().stream()
                        .map(Standing::divergence)
                        .allMatch(any -> any == null
                                || other.copiedAt() < any.difference().firstIndex());
    }

    /** Whether the state equals that of all voters, or that of a majority of voters that are witnesses. */
    private boolean provesEqual() {
        List<NodeId> equal = select(hashed, this::hasOwnState);
        return equal.size() > 1
                && (equal.containsAll(members.voters())
                        || isMajority(select(hashed, each -> hasOwnState(each) && isWitness(each)), members));
    }

    boolean provesThatResultsVary() {
        return own.results() != UNKNOWN
                && hashed.stream()
                        .anyMatch(each ->
                                each.results() != UNKNOWN && each.results() != own.results() && hasOwnState(each));
    }

    boolean isUnanimous() {
        return select(hashed, each -> hashOf(each).hasSameDeclaredStates(hashOf(own)))
                .containsAll(members.voters());
    }

    /** Whether a member that runs the active version has the same declared state, as far as its hash shows. */
    public boolean isConfirmedByActiveVersion() {
        return hashed.stream()
                .anyMatch(each -> each.version() == members.levels().application() && !differsExactly(each));
    }

    /**
     * Declared states prove a difference between any two members. Captures only keep up an earlier proof by a majority,
     * because each member may write something of its own into them. An only member differs from nobody.
     */
    private boolean isProven(Divergence found) {
        if (sizeOf(members) == 1) {
            return false;
        }
        if (!standing.isProven()) {
            return found.verdict() == Verdict.WRONG
                    || differsExactlyWithinVersion()
                    || (found.isOutvoted() && Boolean.TRUE.equals(own.isRepeatable()));
        }
        return hashed.stream().anyMatch(this::differsExactly)
                || (!Boolean.FALSE.equals(own.isRepeatable())
                        && (hashed.stream().anyMatch(this::differsInContent)
                                || !select(hashed, _ -> true).containsAll(members.voters())));
    }

    /** Whether the verdict rests on captured bytes alone, so that the member must test if its captures repeat. */
    public boolean asksIfRepeatable() {
        boolean isStillProvenByCapture = standing.acceptedAt() > 0
                && standing.isProven()
                && hashed.stream().anyMatch(this::differsInContent);
        return own.isRepeatable() == null
                && hashed.stream().noneMatch(this::differsExactly)
                && (isStillProvenByCapture || (isSuspect() && !againstCapture().isEmpty()));
    }

    private boolean areOthersReplacedSince(long index) {
        return select(all, each -> each.copiedAt() >= index && !each.equals(own))
                        .size()
                == sizeOf(members) - 1;
    }

    private boolean hasOwnState(Testimony other) {
        return hashOf(own).matches(hashOf(other));
    }

    /** Where states need not be equal, their difference counts only once results have differed too. */
    private boolean differsExactly(Testimony other) {
        return (table.mustStatesBeEqual() || open != null) && hashOf(own).differsExactlyFrom(hashOf(other));
    }

    private boolean differsExactlyWithinVersion() {
        return hashed.stream().anyMatch(each -> each.version() == own.version() && differsExactly(each));
    }

    private boolean differsInContent(Testimony other) {
        return hashOf(own).differsInContentFrom(hashOf(other));
    }

    private static StateHash hashOf(Testimony testimony) {
        return Objects.requireNonNull(testimony.hash());
    }

    private static List<NodeId> select(Collection<Testimony> among, Predicate<Testimony> wanted) {
        return among.stream().filter(wanted).map(Testimony::member).toList();
    }

    private static List<List<NodeId>> groups(List<Testimony> among, BiPredicate<Testimony, Testimony> agree) {
        return among.stream()
                .map(one -> select(among, other -> one.equals(other) || agree.test(one, other)))
                .distinct()
                .toList();
    }

    /** Whether the group has a majority of the voters, and in a joint configuration also of the outgoing voters. */
    public static boolean isMajority(Collection<NodeId> group, Configuration members) {
        return isMajorityOf(group, members.voters())
                && (!members.isJoint() || isMajorityOf(group, members.outgoingVoters()));
    }

    /** The number of members, with the outgoing ones. */
    public static long sizeOf(Configuration members) {
        return Stream.concat(members.members().stream(), members.outgoing().stream())
                .map(Member::id)
                .distinct()
                .count();
    }

    private static boolean isMajorityOf(Collection<NodeId> group, Set<NodeId> voters) {
        return 2 * group.stream().filter(voters::contains).count() > voters.size();
    }

    private Divergence verdict(Verdict verdict, List<NodeId> majority) {
        return new Divergence(difference(majority), verdict, majority, describe());
    }

    /**
     * Names the disputed results if they are what differs, and otherwise the state. An open difference keeps its range.
     */
    private ReplicaDifference difference(List<NodeId> majority) {
        Mismatch disputed = table.mismatch();
        if (disputed != null && (open == null ? lacksResultMajority() : isAbout(open, disputed))) {
            return majority.isEmpty() && open != null && open.isReported()
                    ? open.difference()
                    : difference(
                            disputed.first(),
                            disputed.last(),
                            majority.isEmpty() ? otherResults() : majority,
                            voted(),
                            where(disputed));
        }
        String where = " in the state at entry " + own.round();
        return open != null && open.isReported()
                ? open.difference()
                : difference(
                        open == null ? table.agreedTo() + 1 : open.difference().firstIndex(),
                        own.round(),
                        majority,
                        select(hashed, _ -> true),
                        where);
    }

    private ReplicaDifference difference(
            long first, long last, List<NodeId> majority, List<NodeId> compared, String where) {
        String text = majority.isEmpty()
                ? (compared.size() > 1 ? list(compared) : own.member() + " and another member") + " differ" + where
                        + ", and no majority shows which is right"
                : own.member() + " differs from " + list(majority) + where;
        return new ReplicaDifference(own.member(), first, last, text);
    }

    private static String where(Mismatch mismatch) {
        return " in the results or events of entries " + mismatch.first() + " to " + mismatch.last();
    }

    /** Describes which members have equal states, which have copied theirs, and which voters have sent no hash. */
    private String describe() {
        if (own.outvoting() == Outvoting.NEVER) {
            return "";
        }
        if (hashed.isEmpty() && own.progress() == Progress.DONE) {
            return "Its state cannot be hashed, so only the results are known to differ";
        }
        if (hashed.size() < 2) {
            return "The states could not be compared yet: that needs other members that answer, and capture their"
                    + " states";
        }
        boolean isDeclared = hashOf(own).declared() != StateHash.NONE;
        boolean isWhole = hashOf(own).strict() != StateHash.NONE;
        if (!isWhole && !isDeclared) {
            return "The states cannot be compared, because a capture is empty";
        }
        List<NodeId> copies = select(hashed, each -> !isWitness(each));
        List<NodeId> absent = members.voters().stream()
                .filter(id -> !select(hashed, _ -> true).contains(id))
                .sorted()
                .toList();
        return "Members with equal captures of the state at entry " + own.round() + ": "
                + groups(
                                hashed,
                                (one, other) -> isWhole
                                        ? hashOf(one).matches(hashOf(other))
                                        : hashOf(one).hasSameDeclaredStates(hashOf(other)))
                        .stream()
                        .map(List::toString)
                        .collect(Collectors.joining(" against "))
                + (copies.isEmpty()
                        ? ""
                        : "; " + list(copies) + " got a peer's snapshot or an acceptance, and cannot confirm a state")
                + (absent.isEmpty() ? "" : "; no hash came from " + list(absent))
                + (isDeclared || Boolean.TRUE.equals(own.isRepeatable())
                        ? ""
                        : ". Captures can also differ by their order, a date or compression");
    }

    private static String list(List<NodeId> members) {
        List<String> names = members.stream().map(NodeId::value).toList();
        if (names.size() == 1) {
            return names.getFirst();
        }
        int shown = Math.min(names.size(), MAX_NAMES) - 1;
        String rest = names.size() > MAX_NAMES ? (names.size() - shown) + " others" : names.get(shown);
        return String.join(", ", names.subList(0, shown)) + " and " + rest;
    }
}
