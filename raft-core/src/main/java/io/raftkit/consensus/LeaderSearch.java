package io.raftkit.consensus;

import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Suffrage;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds a leader that does not contact this server. This server asks the members that it knows for their configuration,
 * and contacts the servers in it that it does not know. Three kinds of servers need that:
 *
 * <ul>
 *   <li>One whose address has changed, while the leader has joined in its absence. Neither of the two knows the other's
 *       address; the connection tells the leader where this server is.
 *   <li>A learner or observer that has missed its removal. It asks for no pre-votes, so only the leader's answer to
 *       this search tells it.
 *   <li>One that must join again: it was removed and is set to rejoin, or a leader before 0.9.0 admitted it by an entry
 *       that was then lost. It keeps its log and incarnation, as if an administrator had added it, so it forgets no vote.
 * </ul>
 *
 * <p>A follower's configuration cannot tell a lost join from a removal, because it may be out of date. The index in the
 * leader's {@link Message.Removed} can. For a server that entry 20 has added, a removal has an index above 20. An index
 * up to 20 shows that the cluster has never committed that entry.
 */
final class LeaderSearch {
    /** Election timeouts without a leader between two searches. Most elections finish sooner. */
    private static final int TIMEOUTS_PER_SEARCH = 5;

    private final Server server;

    /** The servers that the user has listed, including this one. */
    private final List<Endpoint> listed;

    private final @Nullable Suffrage joinAs;

    private int timeouts;
    private boolean isSearching;

    /** The index of the newest configuration that a member has reported in this search. */
    private long newestIndex;

    /** The unknown servers that this search has contacted, each with the index of the answer that gave its address. */
    private final Map<NodeId, Long> discovered = new TreeMap<>();

    /** The configuration that has admitted this server; null if it has restarted since. */
    private @Nullable Configuration admitting;

    private long admittingIndex;

    /** Whether the leader has shown in this search that the entry that added this server was lost. */
    private boolean isJoinLost;

    /**
     * Whether the previous search showed that the entry that added this server was lost. Older evidence is ignored,
     * because the server may have been added and removed since.
     */
    private boolean repeatsJoin;

    private boolean hasAskedAgain;

    LeaderSearch(Server server, RecoveredState state) {
        this.server = server;
        this.listed = state.members();
        this.joinAs = state.joinAs();
    }

    /**
     * Records the configuration that has admitted this server. A search asks its members until this server's log has a
     * configuration.
     */
    void admitted(Configuration by, long index) {
        admitting = by;
        admittingIndex = index;
    }

    /** The index of the configuration that has admitted this server; earlier ones in its log are historical. */
    long admittingIndex() {
        return admittingIndex;
    }

    /**
     * Called for each new configuration in the log. If the entry that added this server was lost, the entry that adds
     * it again may have a lower index.
     */
    void configured() {
        if (hasAskedAgain && server.configuration().names(server.self, server.incarnation)) {
            admittingIndex = Math.min(admittingIndex, server.configurationIndex());
        }
    }

    /** Called when the server hears from a leader. */
    void end() {
        timeouts = 0;
        isSearching = false;
        isJoinLost = false;
    }

    private Configuration known() {
        return admitting != null && server.configurationIndex() == 0 ? admitting : server.configuration();
    }

    /** Called whenever the server has not heard from a leader for an election timeout. */
    void timedOut() {
        repeatsJoin = isJoinLost;
        isJoinLost = false;
        boolean isDue = ++timeouts % TIMEOUTS_PER_SEARCH == 0 || repeatsJoin || server.settings.rejoinsAfterRemoval();
        if (isDue && isNeeded()) {
            isSearching = true;
            newestIndex = 0;
            discovered.clear();
            introduce(Stream.concat(known().endpoints().stream(), mayJoinAgain() ? listed.stream() : Stream.empty()));
        }
    }

    private boolean isNeeded() {
        return !server.unrecordedAddress().isEmpty() || (server.knowsItsRemoval() ? mayJoinAgain() : !server.isVoter());
    }

    private boolean mayJoinAgain() {
        return server.settings.rejoinsAfterRemoval() || unconfirmedJoinIndex() > 0;
    }

    /**
     * The index of the entry that has added this server on its own request, or a lower bound of it. 0 if that entry is
     * known to be committed, or if compaction may have removed it.
     */
    private long unconfirmedJoinIndex() {
        if (joinAs == null || listed.size() == 1 || server.isVoter() || server.mayCampaign()) {
            return 0;
        }
        long logged = server.configurations.firstNaming(server.incarnation);
        if (logged > 0) {
            return logged > server.commitIndex() ? logged : 0;
        }
        return Math.max(admittingIndex, server.log.base().index() == 0 ? server.log.lastIndex() : 0);
    }

    /** Handles the report that this server is not a member. See {@link Membership#reportRemoval}. */
    void excluded(long sinceIndex) {
        boolean isSecondReport = isJoinLost && sinceIndex <= newestIndex;
        isJoinLost = isSecondReport || (isSearching && sinceIndex <= unconfirmedJoinIndex());
        if (!isJoinLost) {
            repeatsJoin = false;
            server.removed(sinceIndex);
        }
    }

    /**
     * Whether the message comes from a server that searches for the leader, rather than from a {@link Newcomer}. Only
     * newcomers send a nonce.
     */
    static boolean isSearch(Message.Introduce message) {
        return message.nonce() == 0;
    }

    /**
     * Handles a member's answer to the search. Sends that member a join request if this server must join again, and
     * contacts the servers in the answer that this server does not know yet.
     *
     * <p>An answer counts even if an earlier one had a higher index, because that entry may have been lost. Only a
     * higher index repeats the contact with a server: its address may have changed, and the exchange must end.
     */
    void answered(Message.IntroduceResponse response) {
        if (!isSearching || !isNeeded()) {
            return;
        }
        if (!response.configuration().concerns(server.self) && asksToJoin()) {
            hasAskedAgain = true;
            server.outbox.send(server.sender(), request(listed, false).expecting(response.index()));
        }
        if (!known().concerns(server.sender())) {
            return;
        }
        newestIndex = Math.max(newestIndex, response.index());
        List<Endpoint> unknown = response.configuration().endpoints().stream()
                .filter(member -> !known().concerns(member.id()))
                .filter(member -> response.index() > discovered.getOrDefault(member.id(), -1L))
                .toList();
        unknown.forEach(member -> discovered.put(member.id(), response.index()));
        if (!unknown.isEmpty()) {
            server.outbox.add(new Effect.Discovered(unknown));
            introduce(unknown.stream());
        }
    }

    /**
     * Whether to repeat the join request. A replica on a host needs no proof that the entry that added it was lost,
     * because its leader refuses replicas that were removed.
     */
    private boolean asksToJoin() {
        boolean leaderDecides =
                server.quiescence.hasHost() && server.commitIndex() < admittingIndex && !server.knowsItsRemoval();
        return mayJoinAgain() && (server.settings.rejoinsAfterRemoval() || repeatsJoin || leaderDecides);
    }

    /**
     * This server's request to join, with its address among {@code members}. The runtime later fills in
     * {@link Message.Join#proof}, which shows that this server may join.
     */
    Message.Join request(List<Endpoint> members, boolean returns) {
        Endpoint self = members.stream()
                .filter(member -> member.id().equals(server.self))
                .findFirst()
                .orElseThrow();
        Member applicant = Member.joining(self, Objects.requireNonNullElse(joinAs, Suffrage.LEARNER));
        return new Message.Join(
                applicant.with(server.incarnation),
                server.levels.supported(),
                Bytes.EMPTY,
                "",
                returns,
                Message.Join.ASKS);
    }

    /** Asks the members for their configuration. The message proposes no cluster, so it cannot cause a bootstrap. */
    private void introduce(Stream<Endpoint> members) {
        Message question = new Message.Introduce(server.incarnation, ClusterId.NONE);
        members.map(Endpoint::id)
                .distinct()
                .filter(id -> !id.equals(server.self))
                .forEach(id -> server.outbox.send(id, question));
    }
}
