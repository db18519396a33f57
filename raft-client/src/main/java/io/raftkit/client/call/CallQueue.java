package io.raftkit.client.call;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Calls that are not written yet. The sessions take turns with each other and with the remaining calls, so that on a
 * slow link, the commands of one session hold up neither queries nor the renewal of another session.
 */
final class CallQueue {
    private final Map<Long, Deque<Call>> bySession = new HashMap<>();

    /** The values of {@link #bySession}, none of them empty, in the order of their next turn. */
    private final Deque<Deque<Call>> turns = new ArrayDeque<>();

    boolean isEmpty() {
        return turns.isEmpty();
    }

    void add(Call call) {
        Deque<Call> calls = bySession.computeIfAbsent(call.session(), session -> new ArrayDeque<>());
        if (calls.isEmpty()) {
            turns.addLast(calls);
        }
        calls.addLast(call);
    }

    /** Removes the next call; the queue must not be empty. */
    Call next() {
        Deque<Call> calls = turns.removeFirst();
        Call next = calls.removeFirst();
        if (calls.isEmpty()) {
            bySession.remove(next.session());
        } else {
            turns.addLast(calls);
        }
        return next;
    }

    /** Removes the calls that match, and returns them. */
    List<Call> remove(Predicate<Call> condition) {
        List<Call> removed = new ArrayList<>();
        for (Deque<Call> calls : turns) {
            for (int left = calls.size(); left > 0; left--) {
                Call call = calls.removeFirst();
                (condition.test(call) ? removed : calls).add(call);
            }
        }
        turns.removeIf(Deque::isEmpty);
        bySession.values().removeIf(Deque::isEmpty);
        return removed;
    }
}
