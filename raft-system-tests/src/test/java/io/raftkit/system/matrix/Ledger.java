package io.raftkit.system.matrix;

import io.raftkit.model.Bytes;
import io.raftkit.model.TimedCommand;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The application of all cells: accounts in a map, which is on the heap or on disk. It publishes events, and keeps a
 * count for each session until that ends. A timer books the deposits a little later.
 */
final class Ledger {
    /** The query for the entries that a {@link Model} predicts. */
    static final String PREDICTED = "predicted";

    /** The query for all entries. */
    static final String EVERYTHING = "everything";

    /** Like {@link #PREDICTED}, in two steps. */
    static final String REPORT = "report";

    /** Begins the keys of open sessions. */
    static final String SESSION = "session ";

    /** Counts all sessions that have ended. No model knows it, because a retry may open a spare session. */
    private static final String NOTIFIED = "notified";

    /** The time at which the timer is due; absent if all deposits are booked. */
    static final String DUE = "due";

    static final String BOOKED = "booked";

    /** A deposit to this account is booked so late that all nodes can be stopped before. */
    static final String SLOW = "slow";

    private static final Deposit BOOKING = new Deposit(-1, BOOKED, 0);

    /**
     * The only command.
     *
     * @param serial counts the deposits; without a session, it tells a repeated deposit from a new one
     */
    record Deposit(long serial, String account, long amount) {}

    private final Map<String, Long> entries;

    Ledger(Map<String, Long> entries) {
        this.entries = entries;
    }

    /** Returns the new balance. */
    String deposit(ApplyContext context, Deposit deposit) {
        if (deposit.equals(BOOKING)) {
            return book(context.timestamp());
        }
        if (context.session() != 0) {
            entries.merge(SESSION + context.session(), 1L, Long::sum);
        } else if (deposit.serial() <= entries.getOrDefault("deposits", 0L)) {
            return String.valueOf(entries.get(deposit.account()));
        }
        entries.merge("deposits", 1L, Long::sum);
        entries.put(DUE, context.timestamp() + (deposit.account().equals(SLOW) ? 400 : 1));
        long balance = entries.merge(deposit.account(), deposit.amount(), Long::sum);
        context.publish(Bytes.utf8(deposit.account() + "=" + balance));
        return String.valueOf(balance);
    }

    private String book(long now) {
        if (nextTimer().filter(timer -> timer.dueAt() <= now).isPresent()) {
            entries.remove(DUE);
            entries.put(BOOKED, entries.getOrDefault("deposits", 0L));
        }
        return BOOKED;
    }

    Optional<TimedCommand<Deposit>> nextTimer() {
        return Optional.ofNullable(entries.get(DUE)).map(at -> new TimedCommand<>(at, BOOKING));
    }

    void sessionEnded(long session) {
        entries.merge(NOTIFIED, 1L, Long::sum);
        Long deposits = entries.remove(SESSION + session);
        if (deposits != null) {
            entries.merge("deposits of ended sessions", deposits, Long::sum);
        }
    }

    String query(String query) {
        if (query.equals(REPORT)) {
            throw new IllegalArgumentException("a layer has not passed on captureQuery");
        }
        Map<String, Long> sorted = new TreeMap<>(entries);
        if (query.equals(PREDICTED)) {
            sorted.remove(NOTIFIED);
        }
        return sorted.toString();
    }

    /** For entries that have no immutable view. */
    Optional<QueryCapture<String>> captureQuery(String query) {
        return query.equals(REPORT) ? Optional.of(new Ledger(new TreeMap<>(entries))::report) : Optional.empty();
    }

    String report() {
        return query(PREDICTED);
    }

    /** For entries on the heap. Closes the stream, as most applications do. */
    Capture capture() {
        Map<String, Long> copy = new TreeMap<>(entries);
        return target -> {
            try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(target))) {
                out.writeInt(copy.size());
                for (Map.Entry<String, Long> entry : copy.entrySet()) {
                    out.writeUTF(entry.getKey());
                    out.writeLong(entry.getValue());
                }
            }
        };
    }

    /** For entries on the heap. Reads ahead, and closes the stream. */
    void restore(InputStream source) throws IOException {
        entries.clear();
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(source))) {
            for (int left = in.readInt(); left > 0; left--) {
                entries.put(in.readUTF(), in.readLong());
            }
        }
    }
}
