package io.raftkit.runtime.session;

import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.runtime.checksum.RunChecksums;
import io.raftkit.runtime.evidence.Disputes;
import io.raftkit.runtime.version.Declarations;
import io.raftkit.session.SessionRequest;
import io.raftkit.session.SessionRequest.Silent;
import io.raftkit.session.SessionResponse;
import io.raftkit.session.SessionResponse.Status;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of all clients (diss. 6.3): for each, the last command that was applied, and the answers that the client
 * may not have yet. The same on every server, because only the log changes it. Its limits are part of {@code
 * Levels.SESSIONS}, so no setting and no later version may change them.
 *
 * <pre>
 *   session 12, answered up to 3:   4 -> "a"   5 -> "b"
 *     5 again: answers "b"     6: applies it     7: too early, 6 is missing
 * </pre>
 *
 * <p>From {@code Levels.REVISED_RULES} on, each session also has a {@link History}, from which a client can learn a
 * command's outcome later.
 */
final class SessionTable {
    static final int MAX_SESSIONS = 100_000;

    /** The most answers that are kept for a session. */
    static final int MAX_ANSWERS = 16_384;

    /** The most bytes of answers that are kept for all sessions; the last one may exceed it. */
    static final long MAX_BYTES = 256 << 20;

    /** The same limit per session, so that a dead client cannot block the others. */
    static final long MAX_SESSION_BYTES = 32 << 20;

    private static final long OVERHEAD_BYTES = 64;

    /** One client's session. */
    static final class Session {
        final long id;
        final int timeoutMillis;

        /** The log index of the session's last request. */
        long lastIndex;

        /** The sequence number of the last command that was applied or skipped. */
        private long applied;

        /** The encoded responses to the last commands, the latest last. */
        private final Deque<Bytes> answers = new ArrayDeque<>();

        private long bytes;
        private History history;

        Session(long id, int timeoutMillis) {
            this.id = id;
            this.timeoutMillis = timeoutMillis;
            this.lastIndex = id;
            this.history = new History(id);
        }

        private void keep(Bytes answer) {
            answers.addLast(answer);
            bytes += sizeOf(answer);
        }
    }

    /**
     * Identifies a request's command, and says whether sessions record a {@link History} at the entry's feature level.
     */
    private record Slot(long sequence, long ticket, boolean hasHistory) {}

    private final Map<Long, Session> sessions = new ConcurrentSkipListMap<>();
    private final Histories histories = new Histories();

    /** The members' declared versions and schemas. They are kept here because they are stored with the sessions. */
    Declarations declarations = Declarations.NONE;

    // Likewise, from feature level 4 on.
    Disputes disputes = new Disputes();
    RunChecksums.Position checksums = RunChecksums.Position.NONE;

    private long bytes;

    int size() {
        return sessions.size();
    }

    /** From any thread. */
    boolean isOpen(long session) {
        return sessions.containsKey(session);
    }

    /** All sessions. Must not be changed. */
    Collection<Session> all() {
        return Collections.unmodifiableCollection(sessions.values());
    }

    /**
     * Applies the request in the entry at {@code index}.
     *
     * @param levels the feature level and application version that are active at the entry
     * @param apply applies a command to the state machine and returns its result
     * @param ended is called for each session that ends by this request
     * @return the encoded {@link SessionResponse}
     */
    Bytes apply(
            long index,
            SessionRequest request,
            Levels levels,
            Function<SessionRequest.Apply, Bytes> apply,
            LongConsumer ended) {
        boolean hasHistory = hasHistories(levels);
        return switch (request) {
            case SessionRequest.Apply command -> {
                Session session = heard(index, command.session(), command.answered());
                if (session != null && command.ticket() != 0 && !hasHistory) {
                    // A ticket marks a PreparedCommand, but the feature level for those is not active. The proposing
                    // node relied on a configuration that was never committed.
                    yield status(Status.TOO_EARLY);
                }
                yield decide(
                        session,
                        new Slot(command.sequence(), command.ticket(), hasHistory),
                        () -> new SessionResponse(Status.DONE, apply.apply(command)).encode());
            }
            case SessionRequest.Skip skip ->
                decide(
                        heard(index, skip.session(), skip.answered()),
                        new Slot(skip.sequence(), hasHistory ? skip.ticket() : 0, hasHistory),
                        () -> History.SKIPPED);
            case SessionRequest.Open open -> open(index, open);
            case SessionRequest.KeepAlive alive -> {
                Session session = heard(index, alive.session(), alive.answered());
                if (session != null && hasHistory && alive.keep() != 0) {
                    keepResults(session, alive);
                }
                yield status(session == null ? Status.EXPIRED : Status.DONE);
            }
            case SessionRequest.Close close -> {
                remove(close.session(), ended);
                yield status(Status.DONE);
            }
            case SessionRequest.Expire expire -> {
                expire.sessions().stream().filter(this::isSilent).forEach(silent -> remove(silent.session(), ended));
                yield status(Status.DONE);
            }
            case SessionRequest.Declare _, SessionRequest.Compare _ -> status(Status.DONE);
        };
    }

    private static Bytes status(Status status) {
        return new SessionResponse(status).encode();
    }

    private Bytes open(long index, SessionRequest.Open open) {
        if (sessions.size() >= MAX_SESSIONS) {
            return status(Status.TOO_MANY_SESSIONS);
        }
        sessions.put(index, new Session(index, open.timeoutMillis()));
        return status(Status.DONE);
    }

    private static boolean hasHistories(Levels levels) {
        return levels.features() >= Levels.REVISED_RULES;
    }

    /** Handles an {@code Apply} or {@code Skip} request: repeats its earlier response, refuses it, or performs it. */
    private Bytes decide(@Nullable Session session, Slot slot, Supplier<Bytes> perform) {
        if (session == null) {
            return status(Status.EXPIRED);
        }
        if (slot.ticket != 0 && slot.sequence == SessionRequest.UNORDERED) {
            return once(session, slot.ticket, perform);
        }
        long again = session.applied - slot.sequence;
        if (again >= 0) {
            boolean isKept = again < session.answers.size();
            return isKept ? answer(session, again) : discarded(session, slot);
        }
        if (again < -1) {
            return status(Status.TOO_EARLY);
        }
        if (session.answers.size() >= MAX_ANSWERS || session.bytes >= MAX_SESSION_BYTES || bytes >= MAX_BYTES) {
            return status(Status.TOO_MANY_ANSWERS);
        }
        Bytes answer = slot.ticket == 0 ? perform.get() : once(session, slot.ticket, perform);
        session.applied++;
        session.keep(answer);
        bytes += sizeOf(answer);
        if (!slot.hasHistory) {
            session.history.beginAfter(session.applied);
        } else if (slot.ticket == 0 && History.isSkipped(answer)) {
            histories.change(session.history, history -> history.skipped(slot.sequence));
        }
        return answer;
    }

    /**
     * Performs the {@code PreparedCommand} with this ticket, unless the session's history already has a response for
     * it.
     */
    private Bytes once(Session session, long ticket, Supplier<Bytes> perform) {
        Bytes before = session.history.ofTicket(ticket);
        if (before != null) {
            return before;
        }
        Bytes answer = perform.get();
        histories.change(session.history, history -> history.decided(ticket, answer));
        return answer;
    }

    /** The response to a duplicate command whose cached response was dropped after the client acknowledged it. */
    private static Bytes discarded(Session session, Slot slot) {
        Bytes known = null;
        if (slot.hasHistory) {
            known = slot.ticket == 0
                    ? session.history.ofSequence(slot.sequence)
                    : session.history.ofTicket(slot.ticket);
        }
        return known == null ? status(Status.ANSWERED) : known;
    }

    private void keepResults(Session session, SessionRequest.KeepAlive request) {
        long sequence = session.applied - session.answers.size();
        for (Bytes answer : session.answers) {
            long kept = ++sequence;
            long bit = kept - request.keepFrom();
            if (bit >= Long.SIZE) {
                return;
            }
            if (bit >= 0 && (request.keep() >>> bit & 1) != 0) {
                histories.change(session.history, history -> history.keep(kept, answer));
            }
        }
    }

    private static Bytes answer(Session session, long fromEnd) {
        var latestFirst = session.answers.descendingIterator();
        for (long i = 0; i < fromEnd; i++) {
            latestFirst.next();
        }
        return latestFirst.next();
    }

    /**
     * Records a request of a session, and forgets the answers that its client has; null if there is no such session.
     */
    private @Nullable Session heard(long index, long id, long answered) {
        Session session = sessions.get(id);
        if (session != null) {
            session.lastIndex = index;
            while (session.applied - session.answers.size() < answered && !session.answers.isEmpty()) {
                long forgotten = sizeOf(session.answers.removeFirst());
                session.bytes -= forgotten;
                bytes -= forgotten;
            }
        }
        return session;
    }

    private boolean isSilent(Silent silent) {
        Session session = sessions.get(silent.session());
        return session != null && session.lastIndex == silent.since();
    }

    private void remove(long id, LongConsumer ended) {
        Session removed = sessions.remove(id);
        if (removed != null) {
            bytes -= removed.bytes;
            histories.remove(removed.history);
            ended.accept(id);
        }
    }

    static long sizeOf(Bytes answer) {
        return answer.length() + OVERHEAD_BYTES;
    }

    /** The encoded form, in the format of the feature level in {@code levels}. */
    Bytes encode(Levels levels) {
        ByteArrayOutputStream encoded = new ByteArrayOutputStream();
        try (DataOutputStream target = new DataOutputStream(encoded)) {
            target.writeInt(sessions.size());
            for (Session session : sessions.values()) {
                target.writeLong(session.id);
                target.writeInt(session.timeoutMillis);
                target.writeLong(session.lastIndex);
                target.writeLong(session.applied);
                target.writeInt(session.answers.size());
                for (Bytes answer : session.answers) {
                    target.writeInt(answer.length());
                    answer.writeTo(target);
                }
                if (hasHistories(levels)) {
                    session.history.writeTo(target);
                }
            }
            if (levels.features() >= Levels.SHAPES) {
                declarations.writeTo(target);
            }
            if (levels.features() >= Levels.EVIDENCE) {
                disputes.writeTo(target);
                checksums.writeTo(target);
            }
        } catch (IOException e) {
            throw new IllegalStateException("writing to memory failed", e);
        }
        return Bytes.wrap(encoded.toByteArray());
    }

    /**
     * Reads the result of {@link #encode}.
     *
     * @throws IOException if it is corrupt or cannot be read
     */
    static SessionTable decode(InputStream encoded, Levels levels) throws IOException {
        DataInputStream source = new DataInputStream(encoded);
        SessionTable table = new SessionTable();
        for (int left = count(source, MAX_SESSIONS); left > 0; left--) {
            Session session = new Session(source.readLong(), source.readInt());
            session.lastIndex = source.readLong();
            session.applied = source.readLong();
            for (int answers = count(source, MAX_ANSWERS); answers > 0; answers--) {
                session.keep(readAnswer(source));
            }
            if (hasHistories(levels)) {
                session.history = History.readFrom(source, session.id);
                table.histories.add(session.history);
            } else {
                session.history.beginAfter(session.applied);
            }
            table.bytes += session.bytes;
            table.sessions.put(session.id, session);
        }
        if (levels.features() >= Levels.SHAPES) {
            table.declarations = Declarations.readFrom(source);
        }
        if (levels.features() >= Levels.EVIDENCE) {
            table.disputes = Disputes.readFrom(source);
            table.checksums = RunChecksums.Position.readFrom(source);
        }
        return table;
    }

    static Bytes readAnswer(DataInputStream source) throws IOException {
        int length = count(source, Integer.MAX_VALUE);
        byte[] answer = source.readNBytes(length);
        if (answer.length < length) {
            throw new IOException("the snapshot is damaged: an answer in its sessions is incomplete");
        }
        return Bytes.wrap(answer);
    }

    static int count(DataInputStream source, int most) throws IOException {
        int count = source.readInt();
        if (count < 0 || count > most) {
            throw new IOException("the snapshot is damaged: a count in its session table is " + count
                    + ", but must be between 0 and " + most);
        }
        return count;
    }
}
