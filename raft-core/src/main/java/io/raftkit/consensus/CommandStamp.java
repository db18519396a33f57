package io.raftkit.consensus;

import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.model.Proposal;

/**
 * Records in the log that a command was checked, and by which version of the application (ADR 0030). From
 * {@link Levels#REVISED_RULES} on, the leader puts this stamp at the end of the payload:
 *
 * <pre>
 *   command or request of a session   Proposal.checkedBy (4 bytes)   mark (8 bytes)
 * </pre>
 *
 * <p>A command that is not checked has no stamp, unless it ends with the mark itself. So a mark at the end of a payload
 * is always the leader's, and a client cannot forge one.
 */
public final class CommandStamp {
    /** Bytes that a stamp adds to a command. */
    public static final int BYTES = Integer.BYTES + Long.BYTES;

    /** Random, so that hardly any command ends with it. */
    private static final long MARK = 0xC4E7_19B2_8D5A_63F1L;

    private CommandStamp() {}

    /** Whether a command needs a stamp, provided that the active feature level uses stamps. */
    public static boolean isNeeded(Bytes command, int checkedBy) {
        return checkedBy != Proposal.UNCHECKED || endsWithMark(command);
    }

    /**
     * The log payload for a proposal: its command, plus a stamp if needed. {@code levels} are those active at the new
     * entry.
     */
    static Bytes payload(Proposal proposal, Levels levels) {
        Bytes command = proposal.command();
        if (levels.features() < Levels.REVISED_RULES || !isNeeded(command, proposal.checkedBy())) {
            return command;
        }
        byte[] stamped = new byte[command.length() + BYTES];
        command.copyTo(stamped, 0);
        put(proposal.checkedBy(), Integer.BYTES, stamped, command.length());
        put(MARK, Long.BYTES, stamped, command.length() + Integer.BYTES);
        return Bytes.wrap(stamped);
    }

    /** Writes the last {@code length} bytes of a number, big-endian. */
    private static void put(long value, int length, byte[] target, int at) {
        for (int i = 0; i < length; i++) {
            target[at + i] = (byte) (value >>> (Byte.SIZE * (length - 1 - i)));
        }
    }

    /** Reads the {@link Proposal#checkedBy} from a log payload. {@code levels} are those active at its entry. */
    public static int checkedBy(Bytes logged, Levels levels) {
        return isStamped(logged, levels) ? logged.intAt(logged.length() - BYTES) : Proposal.UNCHECKED;
    }

    /** Removes the stamp, if any, from a log payload. {@code levels} are those active at its entry. */
    public static Bytes strip(Bytes logged, Levels levels) {
        return isStamped(logged, levels) ? logged.slice(0, logged.length() - BYTES) : logged;
    }

    private static boolean isStamped(Bytes payload, Levels levels) {
        return levels.features() >= Levels.REVISED_RULES && payload.length() >= BYTES && endsWithMark(payload);
    }

    private static boolean endsWithMark(Bytes bytes) {
        return bytes.length() >= Long.BYTES && bytes.longAt(bytes.length() - Long.BYTES) == MARK;
    }
}
