package io.raftkit.coordination;

import io.raftkit.coordination.LockUse.State;
import io.raftkit.model.Bytes;
import io.raftkit.snapshot.PersistentMap;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * All leases: locks that last for a time, and belong to no session.
 *
 * <p>Log time (the timestamps of entries) alone cannot safely expire a lease. It jumps ahead with a new leader whose
 * clock is ahead, and may run at twice the normal speed (ADR 0021). So a lease expires only when its duration has
 * passed both in log time and on the monotonic clock of some process: see {@link LeaseWatch}. As a fallback, a lease
 * expires after twice its duration plus a margin in <em>steady time</em>, which is log time without the jumps between
 * terms.
 *
 * <p>Each replica also measures elapsed lease time, on behalf of processes that are too short-lived to do so. This
 * measurement is not replicated state: only {@link #measuredHere} shows it, and it takes effect through the request of
 * the process that has asked.
 *
 * <p>The holder of a revoked lease is not told. So the lease ends early only when there is no sign that its job still
 * runs: the holder has released it, or the session of its latest request has ended.
 */
final class LeaseTable {
    /** The name prefix of all leases. */
    static final String KIND = "lease/";

    /** The maximum number of leases. Later releases must not change it, because it affects how commands are applied. */
    static final int MAX_LEASES = 100_000;

    /** The longest time of a lease: more than 30 years, and no overflow in nanoseconds. */
    static final long MAX_MILLIS = 1L << 40;

    /** The refusal for a lease that has expired in log time, but whose expiry no monotonic clock has confirmed yet. */
    static final long UNMEASURED = -2;

    /** A safety margin for the forward jump in log time when a leader's slow wall clock is corrected. */
    private static final long MARGIN_MILLIS = 60_000;

    /**
     * The most characters in the answer to {@link Messages#QUERY_LEASES}. A process learns of an omitted lease when it
     * tries to acquire that lease.
     */
    private static final int MAX_ANSWER_CHARS = 128 << 10;

    /**
     * The process that has or had a lease.
     *
     * @param id a random number that the process has chosen for this use of the lease
     * @param session the session of the holder's latest request; 0 once that session has ended
     */
    private record Holder(long id, long token, long since, String process, long session) {
        Holder in(long newSession) {
            return new Holder(id, token, since, process, newSession);
        }
    }

    /**
     * A lease.
     *
     * @param left the duration that must still elapse on a monotonic clock; its revision changes with each extension
     *     and release
     * @param until the lease's end by the timestamps of log entries, in milliseconds
     * @param dropAt when the lease is dropped even without a measurement, in steady time (see {@link LeaseTable})
     * @param localEnd the lease's end on the monotonic clock of this replica, in nanoseconds
     */
    private record Entry(Holder holder, State state, TimeLeft left, long until, long dropAt, long localEnd) {
        Due due() {
            return new Due(dropAt, left.revision());
        }

        boolean isHeldBy(long id) {
            return state != State.RELEASED && holder.id == id;
        }

        Entry with(Holder newHolder, State newState) {
            return new Entry(newHolder, newState, left, until, dropAt, localEnd);
        }

        LockUse use() {
            return new LockUse(
                    left.name(),
                    state,
                    holder.token,
                    Instant.ofEpochMilli(holder.since),
                    holder.process,
                    "",
                    holder.session);
        }
    }

    private record Due(long at, long revision) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            return at == other.at ? Long.compare(revision, other.revision) : Long.compare(at, other.at);
        }
    }

    private final LongSupplier nanoTime;
    private PersistentMap<String, Entry> entries = PersistentMap.empty();
    private PersistentMap<Due, String> due = PersistentMap.empty();
    private final Map<Long, Set<String>> namesBySession = new HashMap<>();
    private long lastRevision;
    private long steadyTime;

    // The term and timestamp of the latest command.
    private long term;
    private long timestamp;

    LeaseTable(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * Advances the steady time (log time without jumps between terms), and drops the leases whose {@code dropAt} it has
     * reached.
     */
    void advance(ApplyContext context) {
        steadyTime += context.term() == term ? context.timestamp() - timestamp : 0;
        term = context.term();
        timestamp = context.timestamp();
        if (due.size() > 0) {
            for (Map.Entry<Due, String> next : due) {
                if (next.getKey().at > steadyTime) {
                    break;
                }
                remove(next.getValue());
            }
        }
    }

    /**
     * Applies {@link LeaseRequest}. The result is a token, a refusal of {@link PermitTable#acquire} or {@link
     * #UNMEASURED}, and then the time left.
     */
    Bytes take(ApplyContext context, LeaseRequest wanted, LongSupplier tokens) {
        Entry present = entries.get(wanted.name());
        if (present != null && present.isHeldBy(wanted.holder())) {
            return takeAgain(context, present, wanted);
        }
        if (wanted.isExtension() || (present != null && present.until > timestamp)) {
            return answer(PermitTable.NONE, present == null ? new TimeLeft(wanted.name(), 0, 0) : present.left);
        }
        if (present != null && present.left.millis() > 0 && present.left.revision() != wanted.measured()) {
            return answer(UNMEASURED, present.left);
        }
        if (present == null && entries.size() >= MAX_LEASES) {
            return answer(PermitTable.TOO_MANY, new TimeLeft(wanted.name(), 0, 0));
        }
        Holder holder = new Holder(wanted.holder(), tokens.getAsLong(), timestamp, wanted.process(), context.session());
        return answer(holder.token, set(context, wanted.name(), holder, State.HOLDS, wanted.millis()));
    }

    private Bytes takeAgain(ApplyContext context, Entry own, LeaseRequest wanted) {
        if (own.state != State.REVOKED) {
            Holder holder = own.holder.in(context.session());
            return answer(holder.token, set(context, wanted.name(), holder, State.HOLDS, wanted.millis()));
        }
        if (!wanted.isExtension()) {
            remove(wanted.name()); // the application never received the lease, so it will not release it
        }
        return answer(PermitTable.NONE, own.left);
    }

    private static Bytes answer(long token, TimeLeft left) {
        return Messages.write(target -> {
            target.writeLong(token);
            left.writeTo(target);
        });
    }

    /** Ends this holder's lease after {@code keptMillis}, or at once if the lease is revoked. */
    Bytes release(ApplyContext context, String name, long holder, long keptMillis) {
        Entry present = entries.get(name);
        if (present != null && present.isHeldBy(holder)) {
            long kept = present.state == State.REVOKED ? 0 : keptMillis;
            if (set(context, name, present.holder, State.RELEASED, kept).millis() == 0) {
                remove(name);
            }
        }
        return Messages.number(0);
    }

    /** Like {@link PermitTable#revoke}. */
    Bytes revoke(String name, long firstToken, long lastToken) {
        Entry present = find(name, firstToken, lastToken);
        if (present == null) {
            return Messages.numbers(0, PermitTable.NONE);
        }
        if (present.state == State.RELEASED || present.holder.session == 0) {
            remove(name);
        } else {
            put(present.with(present.holder, State.REVOKED));
        }
        return Messages.numbers(1, present.holder.token);
    }

    /** Like {@link PermitTable#countHolders}. */
    Bytes countHolders(String name, long firstToken, long lastToken) {
        return Messages.numbers(find(name, firstToken, lastToken) == null ? 0 : 1, 0);
    }

    private @Nullable Entry find(String name, long firstToken, long lastToken) {
        Entry present = entries.get(name);
        boolean isInRange = present != null && present.holder.token >= firstToken && present.holder.token <= lastToken;
        return isInRange ? present : null;
    }

    /** Ends the revoked leases of a session. Its other leases stay, and end at once if they are revoked later. */
    void sessionEnded(long session) {
        for (String name : List.copyOf(namesBySession.getOrDefault(session, Set.of()))) {
            Entry own = Objects.requireNonNull(entries.get(name));
            if (own.state == State.REVOKED) {
                remove(name);
            } else {
                put(own.with(own.holder.in(0), own.state));
            }
        }
    }

    private TimeLeft set(ApplyContext context, String name, Holder holder, State state, long millis) {
        TimeLeft left = new TimeLeft(name, ++lastRevision, Math.max(0, Math.min(millis, MAX_MILLIS)));
        put(new Entry(holder, state, left, timestamp + left.millis(), dropAt(left), localEnd(left)));
        context.publish(Messages.encode(Messages.LEASED, left::writeTo));
        return left;
    }

    private long localEnd(TimeLeft left) {
        return nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(left.millis());
    }

    /**
     * The answer to {@link Messages#queryMeasured}: the remaining time by this replica's monotonic clock. The time is
     * rounded up to at least 1 ms, because 0 would mean that there is no lease.
     */
    Bytes measuredHere(String name) {
        Entry present = entries.get(name);
        if (present == null) {
            return Bytes.EMPTY;
        }
        long millis = TimeUnit.NANOSECONDS.toMillis(Math.max(0, present.localEnd - nanoTime.getAsLong())) + 1;
        return Messages.write(present.left.withMillis(millis)::writeTo);
    }

    private long dropAt(TimeLeft left) {
        return steadyTime + 2 * left.millis() + MARGIN_MILLIS;
    }

    /**
     * Stores the remaining lease times that a process has measured, so that the measurements outlive the process. The
     * result says for each lease whether any time remains.
     */
    Bytes measured(List<TimeLeft> reports) {
        List<Boolean> areRunning = new ArrayList<>();
        for (TimeLeft report : reports) {
            areRunning.add(measured(report));
        }
        return Messages.write(target -> {
            for (boolean isRunning : areRunning) {
                target.writeBoolean(isRunning);
            }
        });
    }

    private boolean measured(TimeLeft report) {
        Entry present = entries.get(report.name());
        if (present == null || present.left.revision() != report.revision()) {
            return false;
        }
        TimeLeft left = report.withMillis(Math.max(0, Math.min(report.millis(), present.left.millis())));
        if (left.millis() == 0 && present.until <= timestamp) {
            remove(report.name());
        } else {
            long dropAt = Math.min(present.dropAt, dropAt(left));
            long localEnd = present.localEnd + Math.min(0, localEnd(left) - present.localEnd);
            put(new Entry(present.holder, present.state, left, present.until, dropAt, localEnd));
        }
        return left.millis() > 0;
    }

    private void put(Entry entry) {
        remove(entry.left.name());
        entries = entries.with(entry.left.name(), entry);
        due = due.with(entry.due(), entry.left.name());
        namesBySession
                .computeIfAbsent(entry.holder.session, any -> new HashSet<>())
                .add(entry.left.name());
    }

    private void remove(String name) {
        Entry former = entries.get(name);
        if (former != null) {
            entries = entries.without(name);
            due = due.without(former.due());
            namesBySession.computeIfPresent(former.holder.session, (session, names) -> {
                names.remove(name);
                return names.isEmpty() ? null : names;
            });
        }
    }

    /** The encoded {@link TimeLeft} of the leases in name order, as many as fit into {@link #MAX_ANSWER_CHARS}. */
    Bytes timesLeft() {
        return Messages.write(target -> {
            int chars = 0;
            for (Map.Entry<String, Entry> each : entries) {
                chars += each.getKey().length() + 2 * Long.BYTES;
                if (chars > MAX_ANSWER_CHARS) {
                    break;
                }
                each.getValue().left.writeTo(target);
            }
        });
    }

    /** Like {@link PermitTable#uses}. */
    Iterator<List<LockUse>> uses(String from) {
        return StreamSupport.stream(entries.from(from).spliterator(), false)
                .map(each -> List.of(each.getValue().use()))
                .iterator();
    }

    /** The current state, to be written later. */
    Messages.Fields capture() {
        long[] numbers = {lastRevision, steadyTime, term, timestamp};
        PersistentMap<String, Entry> captured = entries;
        return target -> {
            for (long number : numbers) {
                target.writeLong(number);
            }
            target.writeInt(captured.size());
            for (Map.Entry<String, Entry> each : captured) {
                write(each.getValue(), target);
            }
        };
    }

    private static void write(Entry entry, DataOutputStream target) throws IOException {
        target.writeLong(entry.holder.id);
        target.writeLong(entry.holder.token);
        target.writeLong(entry.holder.since);
        target.writeUTF(entry.holder.process);
        target.writeLong(entry.holder.session);
        target.writeUTF(entry.state.name());
        entry.left.writeTo(target);
        target.writeLong(entry.until);
        target.writeLong(entry.dropAt);
    }

    static LeaseTable read(DataInputStream source, LongSupplier nanoTime) throws IOException {
        LeaseTable read = new LeaseTable(nanoTime);
        read.lastRevision = source.readLong();
        read.steadyTime = source.readLong();
        read.term = source.readLong();
        read.timestamp = source.readLong();
        for (int left = source.readInt(); left > 0; left--) {
            Holder holder = new Holder(
                    source.readLong(), source.readLong(), source.readLong(), source.readUTF(), source.readLong());
            State state = State.valueOf(source.readUTF());
            TimeLeft time = TimeLeft.read(source);
            read.put(new Entry(holder, state, time, source.readLong(), source.readLong(), read.localEnd(time)));
        }
        return read;
    }
}
