package io.raftkit.testkit.script;

import io.raftkit.consensus.Message;
import io.raftkit.model.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The messages in flight, oldest first. They are delivered only by commands.
 *
 * <p>Messages are compared by identity, because a duplicate is equal to the original.
 */
final class ScriptedNetwork {
    /** A link from one server to another. */
    record Link(NodeId from, NodeId to) {
        /**
         * Parses links: {@code n1 > n2 n3} is from n1 to both, {@code n1 | n2 n3} also from both to n1.
         *
         * @throws IllegalArgumentException if {@code words} contain neither of the two signs
         */
        static List<Link> parse(List<String> words, Function<String, NodeId> ids) {
            int sign = Math.max(words.indexOf(">"), words.indexOf("|"));
            if (sign < 0) {
                throw new IllegalArgumentException("expected > or | between the servers in " + words);
            }
            List<Link> links = new ArrayList<>();
            for (NodeId one : words.subList(0, sign).stream().map(ids).toList()) {
                for (NodeId other :
                        words.subList(sign + 1, words.size()).stream().map(ids).toList()) {
                    links.add(new Link(one, other));
                    if (words.get(sign).equals("|")) {
                        links.add(new Link(other, one));
                    }
                }
            }
            return links;
        }
    }

    private final List<InFlight> underWay = new ArrayList<>();
    private final List<InFlight> held = new ArrayList<>();
    private final Set<Link> cut = new HashSet<>();

    /** Sends a message; returns false if it is lost because the link is cut. */
    boolean send(InFlight message) {
        boolean leaves = cut.isEmpty() || !cut.contains(new Link(message.from(), message.to()));
        if (leaves) {
            underWay.add(message);
        }
        return leaves;
    }

    /** Whether a snapshot is in flight between these servers, delayed or not. */
    boolean carriesSnapshot(NodeId from, NodeId to) {
        return Stream.concat(underWay.stream(), held.stream())
                .anyMatch(one -> one.from().equals(from)
                        && one.to().equals(to)
                        && one.message() instanceof Message.InstallSnapshot);
    }

    /** The messages in flight that are not delayed. */
    List<InFlight> underWay() {
        return underWay;
    }

    /** The delayed messages. */
    List<InFlight> held() {
        return held;
    }

    /** Removes and returns the messages in flight between these servers. */
    List<InFlight> takeAmong(Collection<NodeId> servers) {
        List<InFlight> taken = new ArrayList<>();
        underWay.removeIf(one -> one.isAmong(servers) && taken.add(one));
        return taken;
    }

    /** Loses the messages in flight from and to all other servers. */
    void isolate(Collection<NodeId> servers) {
        underWay.removeIf(one -> !one.isAmong(servers));
    }

    /** Removes and returns the selected messages in flight, which the caller then delivers or drops. */
    List<InFlight> take(MessageSelection which) {
        return take(underWay, which);
    }

    private static List<InFlight> take(List<InFlight> source, MessageSelection which) {
        List<InFlight> taken = which.of(source);
        source.removeIf(identitiesOf(taken)::contains);
        return taken;
    }

    private static Set<InFlight> identitiesOf(Collection<InFlight> messages) {
        Set<InFlight> identities = Collections.newSetFromMap(new IdentityHashMap<>());
        identities.addAll(messages);
        return identities;
    }

    /** Delays messages until they are released. */
    List<InFlight> hold(MessageSelection which) {
        List<InFlight> taken = take(underWay, which);
        held.addAll(taken);
        return taken;
    }

    /** Puts delayed messages back in flight, after all others. */
    List<InFlight> release(MessageSelection which) {
        List<InFlight> taken = take(held, which);
        underWay.addAll(taken);
        return taken;
    }

    /** Duplicates messages; the copies are delivered after all others. */
    List<InFlight> duplicate(MessageSelection which) {
        List<InFlight> chosen = which.of(underWay);
        chosen.forEach(one -> underWay.add(new InFlight(one.from(), one.to(), one.cluster(), one.message())));
        return chosen;
    }

    /** Reverses the order of the selected messages. */
    List<InFlight> reverse(MessageSelection which) {
        List<InFlight> chosen = which.of(underWay);
        Set<InFlight> places = identitiesOf(chosen);
        Deque<InFlight> left = new ArrayDeque<>(chosen);
        underWay.replaceAll(message -> places.contains(message) ? left.removeLast() : message);
        return chosen;
    }

    /** Loses all messages that are sent over the link from now on. */
    void cut(Link link) {
        cut.add(link);
    }

    void heal(Link link) {
        cut.remove(link);
    }

    void healAll() {
        cut.clear();
    }
}
