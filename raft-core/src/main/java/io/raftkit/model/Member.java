package io.raftkit.model;

import java.util.Locale;

/**
 * A server in a {@link Configuration}.
 *
 * @param address the address on which it listens
 * @param incarnation the incarnation of its storage; a server with another one may neither vote nor acknowledge
 *     entries. {@link Incarnation#UNKNOWN} for a new server that has not connected yet
 * @param suffrage whether its votes and acknowledgements count
 * @param priority 0 to 100; leadership is transferred to the member with the highest priority. Priority does not delay
 *     elections
 */
public record Member(NodeId id, String address, Incarnation incarnation, Suffrage suffrage, int priority) {
    private static final int HIGHEST_PRIORITY = 100;

    public Member {
        if (priority < 0 || priority > HIGHEST_PRIORITY) {
            throw new IllegalArgumentException("the priority of " + id + " must be 0 to 100, not " + priority);
        }
    }

    /** A voter with priority 0. */
    public Member(NodeId id, String address, Incarnation incarnation) {
        this(id, address, incarnation, Suffrage.VOTER, 0);
    }

    /** A new server, to be added before it has connected. */
    public static Member joining(Endpoint endpoint, Suffrage suffrage) {
        return new Member(endpoint.id(), endpoint.address(), Incarnation.UNKNOWN, suffrage, 0);
    }

    /** The server and its address. */
    public Endpoint endpoint() {
        return new Endpoint(id, address);
    }

    /** Whether its votes and acknowledgements count. */
    public boolean isVoter() {
        return suffrage == Suffrage.VOTER;
    }

    /**
     * Whether a server with this incarnation can be this member: the incarnations are equal or this member's is
     * unknown.
     */
    public boolean isOf(Incarnation other) {
        return incarnation.equals(other) || incarnation.equals(Incarnation.UNKNOWN);
    }

    /** This member with another {@link Suffrage}: voter, learner or observer. */
    public Member with(Suffrage other) {
        return new Member(id, address, incarnation, other, priority);
    }

    /** This member at another address. */
    public Member at(String otherAddress) {
        return new Member(id, otherAddress, incarnation, suffrage, priority);
    }

    /** This member with another incarnation. */
    public Member with(Incarnation other) {
        return new Member(id, address, other, suffrage, priority);
    }

    /** This member with another priority. */
    public Member withPriority(int other) {
        return new Member(id, address, incarnation, suffrage, other);
    }

    @Override
    public String toString() {
        String kind = isVoter() ? "" : " (" + suffrage.name().toLowerCase(Locale.ROOT) + ")";
        return id + "=" + address + kind;
    }
}
