package io.raftkit.runtime.session;

import io.raftkit.model.Bytes;
import io.raftkit.session.SessionResponse;
import io.raftkit.session.SessionResponse.Status;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records which of a session's commands were applied, and the latest results, so that a client can look them up by a
 * command's handle (ADR 0033). Results are evicted first, outcomes last. The limits are fixed by
 * {@code Levels.REVISED_RULES}.
 */
final class History {
    /** The most bytes of results. The latest one is kept even if it is longer. */
    static final long MAX_RESULT_BYTES = 4 << 20;

    static final Bytes SKIPPED = new SessionResponse(Status.SKIPPED).encode();
    private static final Bytes APPLIED = SessionResponse.APPLIED_BEFORE.encode();
    private static final Bytes FORGOTTEN = new SessionResponse(Status.ANSWERED).encode();

    final long session;

    /** Records only skipped commands. Sequence numbers have no gaps, so all other commands were applied. */
    private final Outcomes sequences = new Outcomes();

    private final Outcomes tickets = new Outcomes();

    /**
     * Encoded responses, the oldest first. The key is the sequence number, or the negated ticket (number) of a
     * {@code PreparedCommand}.
     */
    private final Map<Long, Bytes> results = new LinkedHashMap<>();

    private long resultBytes;

    History(long session) {
        this.session = session;
    }

    static boolean isSkipped(Bytes answer) {
        return answer.at(0) == SKIPPED.at(0);
    }

    long bytes() {
        return resultBytes + sequences.bytes() + tickets.bytes();
    }

    /**
     * Marks the outcomes up to this sequence number as unknown: those commands were applied at a feature level that
     * records no outcomes.
     */
    void beginAfter(long sequence) {
        sequences.forgetUpTo(sequence);
    }

    void skipped(long sequence) {
        sequences.add(sequence, false);
    }

    /** Keeps a command's answer, so that a client can ask for it later with the command's {@code Handle}. */
    void keep(long sequence, Bytes answer) {
        keepResult(sequence, answer);
    }

    /** Records the outcome and, unless it was skipped, the answer of the {@code PreparedCommand} with this ticket. */
    void decided(long ticket, Bytes answer) {
        tickets.add(ticket, !isSkipped(answer));
        if (!isSkipped(answer)) {
            keepResult(-ticket, answer);
        }
    }

    private void keepResult(long key, Bytes answer) {
        if (results.putIfAbsent(key, answer) == null) {
            resultBytes += SessionTable.sizeOf(answer);
        }
        while (resultBytes > MAX_RESULT_BYTES && results.size() > 1) {
            shrink();
        }
    }

    /** The encoded response for a command that was already applied or skipped; only a status if no result is kept. */
    Bytes ofSequence(long sequence) {
        Bytes kept = sequence > 0 ? results.get(sequence) : null;
        if (kept != null) {
            return kept;
        }
        return switch (sequences.of(sequence)) {
            case APPLIED, ABSENT -> APPLIED;
            case SKIPPED -> SKIPPED;
            case FORGOTTEN -> FORGOTTEN;
        };
    }

    /**
     * The encoded response for the {@code PreparedCommand} with this ticket; null if the command was certainly neither
     * applied nor skipped.
     */
    @Nullable
    Bytes ofTicket(long ticket) {
        Bytes kept = ticket > 0 ? results.get(-ticket) : null;
        if (kept != null) {
            return kept;
        }
        return switch (tickets.of(ticket)) {
            case APPLIED -> APPLIED;
            case SKIPPED -> SKIPPED;
            case FORGOTTEN -> FORGOTTEN;
            case ABSENT -> null;
        };
    }

    /** Forgets the oldest result, or else the oldest outcomes. Only if {@link #bytes} is positive. */
    void shrink() {
        Iterator<Bytes> oldest = results.values().iterator();
        if (oldest.hasNext()) {
            resultBytes -= SessionTable.sizeOf(oldest.next());
            oldest.remove();
        } else {
            (sequences.bytes() >= tickets.bytes() ? sequences : tickets).forgetOldest();
        }
    }

    void writeTo(DataOutputStream target) throws IOException {
        sequences.writeTo(target);
        tickets.writeTo(target);
        target.writeInt(results.size());
        for (Map.Entry<Long, Bytes> result : results.entrySet()) {
            target.writeLong(result.getKey());
            target.writeInt(result.getValue().length());
            result.getValue().writeTo(target);
        }
    }

    static History readFrom(DataInputStream source, long session) throws IOException {
        History history = new History(session);
        history.sequences.readFrom(source);
        history.tickets.readFrom(source);
        for (int left = SessionTable.count(source, Integer.MAX_VALUE); left > 0; left--) {
            history.keepResult(source.readLong(), SessionTable.readAnswer(source));
        }
        return history;
    }
}
