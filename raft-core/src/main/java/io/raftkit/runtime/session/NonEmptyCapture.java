package io.raftkit.runtime.session;

import io.raftkit.spi.StateMachine.Capture;
import java.io.IOException;
import java.io.OutputStream;

/**
 * A capture that fails if the state machine writes nothing. Such a state machine relies on the replay of its whole log,
 * so a restart must not begin from a checkpoint.
 */
public final class NonEmptyCapture implements Capture {
    /** The state machine has written nothing. */
    public static final class EmptyException extends IOException {
        private static final long serialVersionUID = 1;
    }

    private final Capture state;
    private boolean hasContent;

    NonEmptyCapture(Capture state) {
        this.state = state;
    }

    @Override
    public void writeTo(OutputStream target) throws IOException {
        state.writeTo(new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                hasContent = true;
                target.write(value);
            }

            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
                if (length > 0) {
                    hasContent = true;
                    target.write(bytes, from, length);
                }
            }
        });
        if (!hasContent) {
            throw new EmptyException();
        }
    }

    /**
     * Throws {@link EmptyException} if the capture is empty. Stores nothing, and aborts the writing at the first byte.
     */
    void probe() throws IOException {
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();
        try {
            writeTo(closed);
        } catch (IOException | RuntimeException e) {
            if (!hasContent) {
                throw e;
            }
        }
    }

    @Override
    public void close() {
        state.close();
    }
}
