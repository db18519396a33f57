package io.raftkit.runtime.session;

import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.runtime.version.Declarations;
import io.raftkit.spi.FileLinks;
import io.raftkit.spi.StateMachine.Capture;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The sessions in a snapshot, and the state of the state machine, which follows them. By feature level:
 *
 * <pre>
 *   0   state
 *   1   sessions  state
 *   2   mark  sessions  state      or, if no session is open:  state
 *   3   the same, with the declarations of versions after the sessions; the state alone if there are neither
 *   4   mark  sessions  declarations  disputes  checksums  state
 * </pre>
 *
 * @param state the rest of the snapshot
 */
record SnapshotContent(SessionTable sessions, InputStream state) {
    /**
     * A random marker that precedes the session table. A state that happens to start with these bytes is escaped by
     * writing the marker and an empty table first.
     */
    private static final byte[] MARK = HexFormat.of().parseHex("b7194ce2a05d83f6");

    /**
     * Reads the sessions. The state supports {@code mark} and {@code reset} if {@code source} does: state machines may
     * rely on that.
     */
    static SnapshotContent read(InputStream source, Levels levels) throws IOException {
        if (levels.features() < Levels.SESSIONS) {
            return new SnapshotContent(new SessionTable(), source);
        }
        if (levels.features() < Levels.REVISED_RULES) {
            return new SnapshotContent(SessionTable.decode(source, levels), source);
        }
        InputStream state = source.markSupported() ? source : new BufferedInputStream(source);
        state.mark(MARK.length);
        if (Arrays.equals(state.readNBytes(MARK.length), MARK)) {
            return new SnapshotContent(SessionTable.decode(state, levels), state);
        }
        state.reset();
        return new SnapshotContent(new SessionTable(), state);
    }

    /** Captures the sessions, to be written in front of the state. */
    static Capture capture(SessionTable sessions, Capture state, Levels levels) {
        if (levels.features() < Levels.SESSIONS) {
            return state;
        }
        boolean isMarked = levels.features() >= Levels.REVISED_RULES;
        boolean isOmitted = isMarked
                && levels.features() < Levels.EVIDENCE
                && sessions.size() == 0
                && sessions.declarations.equals(Declarations.NONE);
        Bytes table = sessions.encode(levels);
        return new Capture() {
            @Override
            public void writeTo(OutputStream target) throws IOException {
                if (isOmitted) {
                    Unmarked unmarked = new Unmarked(target, table);
                    state.writeTo(unmarked);
                    unmarked.release();
                    return;
                }
                if (isMarked) {
                    target.write(MARK);
                }
                table.writeTo(target);
                state.writeTo(target);
            }

            @Override
            public void close() {
                state.close();
            }
        };
    }

    /** Holds back the first bytes of a state for as long as they may be the start of {@link #MARK}. */
    private static final class Unmarked extends OutputStream implements FileLinks.Output {
        private final OutputStream target;
        private final Bytes noSessions;
        private int held;
        private boolean isReleased;

        Unmarked(OutputStream target, Bytes noSessions) {
            this.target = target;
            this.noSessions = noSessions;
        }

        @Override
        public void write(int value) throws IOException {
            if (isReleased || (byte) value != MARK[held]) {
                release();
                target.write(value);
            } else if (++held == MARK.length) {
                target.write(MARK);
                noSessions.writeTo(target);
                release();
            }
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            int done = 0;
            while (!isReleased && done < length) {
                write(bytes[from + done++]);
            }
            target.write(bytes, from + done, length - done);
        }

        @Override
        public void flush() throws IOException {
            target.flush();
        }

        @Override
        public long position() {
            return target instanceof FileLinks.Output links ? links.position() + (isReleased ? 0 : held) : 0;
        }

        @Override
        public boolean link(Path file, FileLinks.Content content) throws IOException {
            return isReleased && target instanceof FileLinks.Output links && links.link(file, content);
        }

        void release() throws IOException {
            if (!isReleased) {
                isReleased = true;
                target.write(MARK, 0, held);
            }
        }
    }
}
