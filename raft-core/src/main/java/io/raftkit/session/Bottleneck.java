package io.raftkit.session;

import io.raftkit.error.OverloadedException;
import io.raftkit.model.Bytes;
import io.raftkit.phrases.Phrase;
import java.util.stream.Stream;

/**
 * The backlog in which a refused command has found no room. A refusal carries it as a suppressed exception, because
 * {@link OverloadedException} is API, and only sessions need this code.
 */
public enum Bottleneck {
    /** The links or disks. A follower recognises this bottleneck by the reason in the leader's refusal. */
    COMMITS(Phrase.UNCOMMITTED.toString()),
    STATE_MACHINE("the leader gets commands faster than its state machine applies them: send fewer");

    private static final class Mark extends Exception {
        private static final long serialVersionUID = 1;

        private final Bottleneck bottleneck;

        Mark(Bottleneck bottleneck) {
            super(bottleneck.name(), null, false, false);
            this.bottleneck = bottleneck;
        }
    }

    private final String reason;

    Bottleneck(String reason) {
        this.reason = reason;
    }

    /** The result of a refused proposal. It is the reason, which a follower shows in its error. */
    public Bytes encode() {
        return Bytes.utf8(reason);
    }

    /** Reads the result of {@link #encode}. An unknown result counts as {@link #STATE_MACHINE}. */
    public static Bottleneck decode(Bytes result) {
        return result.equals(COMMITS.encode()) ? COMMITS : STATE_MACHINE;
    }

    /** A new refusal that carries this code. */
    public OverloadedException refusal(String message) {
        OverloadedException refusal = new OverloadedException(message, true);
        refusal.addSuppressed(new Mark(this));
        return refusal;
    }

    /** Whether a failure is a {@link #refusal} for this bottleneck. */
    public boolean hasCaused(Throwable failure) {
        return Stream.of(failure.getSuppressed())
                .anyMatch(each -> each instanceof Mark mark && mark.bottleneck == this);
    }
}
