package io.raftkit.runtime.startup;

import io.raftkit.error.StorageException;
import io.raftkit.model.HardState;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A fact about a log that is stored in place of its vote. Term and vote are the only values that every store
 * replaces atomically and in order with its entries. See ADR 0053, and
 * {@code docs/internals/FORMATS.md}.
 *
 * <p>The marks that make a log unusable have term 0.
 */
public sealed interface LogMark {
    /** A mark as a vote: {@code _rk}, a letter for its kind, a UUID in Base64, and the fields of that kind. */
    Pattern FORMAT = Pattern.compile("_rk([icm])([\\w-]{22})(.*)");

    int UUID_LENGTH = 22;
    int MAX_VOTE_LENGTH = 38;

    /** The log is the target of an unfinished restore or rewind. No move has this id. */
    Copying RESTORING = new Copying(new UUID(0, 0), null);

    /** The term and vote to store. */
    HardState encode();

    /** The log is in use, and has inherited an incarnation that overrides the one its store generated. */
    record Inherited(Incarnation incarnation, HardState state) implements LogMark {
        @Override
        public HardState encode() {
            return new HardState(state.term(), NodeId.of("_rki" + text(incarnation.value()) + text(state.votedFor())));
        }
    }

    /** The log is the target of an unfinished {@code Stores.moveTo}, which {@code move} identifies. */
    record Copying(UUID move, @Nullable NodeId vote) implements LogMark {
        @Override
        public HardState encode() {
            return new HardState(0, NodeId.of("_rkc" + text(move) + text(vote)));
        }
    }

    /** The log was replaced by a verified copy in another store; {@code move} identifies that {@code Stores.moveTo}. */
    record Moved(UUID move, Incarnation incarnation, long term) implements LogMark {
        @Override
        public HardState encode() {
            String rest = text(incarnation.value()) + Long.toString(term, Character.MAX_RADIX);
            return new HardState(0, NodeId.of("_rkm" + text(move) + rest));
        }
    }

    /** The mark of a log as its store has recovered it; null if it has none. */
    static @Nullable LogMark of(RecoveredLog stored) {
        return of(stored.hardState());
    }

    private static @Nullable LogMark of(HardState state) {
        Matcher mark = FORMAT.matcher(Objects.toString(state.votedFor(), ""));
        if (!mark.matches()) {
            return null;
        }
        UUID id = uuid(mark.group(2));
        String rest = mark.group(3);
        NodeId vote = rest.isEmpty() ? null : NodeId.of(rest);
        return switch (mark.group(1)) {
            case "i" -> new Inherited(new Incarnation(id), new HardState(state.term(), vote));
            case "c" -> new Copying(id, vote);
            default ->
                new Moved(
                        id,
                        new Incarnation(uuid(rest.substring(0, UUID_LENGTH))),
                        Long.parseLong(rest.substring(UUID_LENGTH), Character.MAX_RADIX));
        };
    }

    /** Throws {@link StorageException} if the stored vote marks the log as moved or incomplete. */
    static void requireInUse(HardState stored, NodeId self) {
        LogMark mark = of(stored);
        if (mark instanceof Moved) {
            throw new StorageException(self + ": this log was moved to another store, and is out of date: use that"
                    + " store, or move the log back with Stores.moveTo. If the move was interrupted, repeat it");
        }
        if (RESTORING.equals(mark)) {
            throw new StorageException(self + ": this log is incomplete, because a restore has failed: repeat the"
                    + " restore with an intact file, or delete the stores");
        }
        if (mark instanceof Copying) {
            throw new StorageException(self + ": this log is the target of a move that was interrupted: repeat"
                    + " Stores.moveTo with the same stores");
        }
    }

    /**
     * Calls {@link #requireInUse}, and returns the log with the incarnation and real vote from its {@link Inherited}
     * mark, if it has one.
     */
    static RecoveredLog usable(RecoveredLog stored, NodeId self) {
        requireInUse(stored.hardState(), self);
        if (of(stored) instanceof Inherited own) {
            requireInUse(own.state(), self);
            return new RecoveredLog(
                    own.incarnation(),
                    null,
                    own.state(),
                    stored.base(),
                    stored.termStarts(),
                    stored.lastIndex(),
                    stored.lastTimestamp(),
                    stored.configurations());
        }
        return stored;
    }

    /**
     * Encodes a vote. An id that is too long becomes a placeholder, which is safe: the node then grants no further vote
     * in this term.
     */
    private static String text(@Nullable NodeId vote) {
        String id = Objects.toString(vote, "");
        return id.length() <= MAX_VOTE_LENGTH ? id : "_rk-voted";
    }

    private static String text(UUID id) {
        byte[] bytes = new byte[2 * Long.BYTES];
        ByteBuffer.wrap(bytes).putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static UUID uuid(String text) {
        ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
        return new UUID(bytes.getLong(), bytes.getLong());
    }
}
