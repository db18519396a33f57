package io.raftkit.testkit.script;

import io.raftkit.consensus.Message;
import io.raftkit.model.NodeId;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Selects messages in flight by receiver, sender and type, the oldest first, up to a maximum count.
 *
 * <pre>
 *   n1 n2 from n3 AppendEntries 1
 * </pre>
 *
 * <p>Every part is optional: {@code from n3} selects all messages from n3.
 */
record MessageSelection(Set<NodeId> to, Set<NodeId> from, Set<String> kinds, int most) {
    private static final Set<String> KINDS = Arrays.stream(Message.class.getDeclaredClasses())
            .filter(Class::isRecord)
            .map(Class::getSimpleName)
            .collect(Collectors.toSet());

    /**
     * Parses a selection.
     *
     * @throws IllegalArgumentException if a word is not one of {@code servers}, a message type, a number or "from"
     */
    static MessageSelection parse(List<String> words, Collection<NodeId> servers) {
        Set<NodeId> to = new TreeSet<>();
        Set<NodeId> from = new TreeSet<>();
        Set<String> kinds = new TreeSet<>();
        int most = Integer.MAX_VALUE;
        Set<NodeId> named = to;
        for (String word : words) {
            if (word.equals("from")) {
                named = from;
            } else if (KINDS.contains(word)) {
                kinds.add(word);
            } else if (word.chars().allMatch(Character::isDigit)) {
                most = Integer.parseInt(word);
            } else if (servers.contains(NodeId.of(word))) {
                named.add(NodeId.of(word));
            } else {
                throw new IllegalArgumentException(word + " is neither a server nor a message type");
            }
        }
        return new MessageSelection(to, from, kinds, most);
    }

    /** Returns the selected messages. */
    List<InFlight> of(List<InFlight> messages) {
        return messages.stream().filter(this::means).limit(most).toList();
    }

    private boolean means(InFlight message) {
        return (to.isEmpty() || to.contains(message.to()))
                && (from.isEmpty() || from.contains(message.from()))
                && (kinds.isEmpty() || kinds.contains(message.kind()));
    }
}
