package io.raftkit.typed;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.ResultLostException;
import io.raftkit.model.Bytes;
import io.raftkit.session.LostResults;
import io.raftkit.typed.json.MappedCodec;

/** The answers of a typed state machine as bytes: a status, then the result or the reason for a refusal. */
final class Answers {
    /**
     * The answer for a command that was applied, but whose result could not be encoded. It is empty instead of having a
     * new status byte: clients treat every unknown status as a refusal, and would assume that nothing changed.
     */
    static final Bytes LOST = Bytes.EMPTY;

    private static final byte REFUSED = 0;
    private static final byte DONE = 1;

    private Answers() {}

    static Bytes done(Bytes result) {
        return answer(DONE, result);
    }

    /** Encodes the result of a command or query. */
    static <T> Bytes encode(Codec<T> codec, T result) {
        try {
            return codec.encode(result);
        } catch (RuntimeException | StackOverflowError e) {
            // An application may return null, or let its own codec throw, on purpose.
            if (result != null && (codec instanceof JsonCodec || codec instanceof MappedCodec)) {
                LostResults.report(e);
            }
            throw e;
        }
    }

    static Bytes refused(String reason) {
        return answer(REFUSED, Bytes.utf8(reason));
    }

    /** Strips the reason from a refusal, so that replicas can compare answers. The wording varies between versions. */
    static Bytes withoutReason(Bytes answer) {
        return answer.isEmpty() || answer.at(0) == DONE ? answer : answer.slice(0, 1);
    }

    private static Bytes answer(byte status, Bytes content) {
        byte[] encoded = new byte[1 + content.length()];
        encoded[0] = status;
        content.copyTo(encoded, 1);
        return Bytes.wrap(encoded);
    }

    /** The encoded result in an answer; throws if the answer is a refusal or {@link #LOST}. */
    static Bytes result(Bytes answer) {
        if (answer.isEmpty()) {
            throw new ResultLostException(
                    "the command was applied, but its result is lost: it was null, or the codec of"
                            + " results could not encode it. The log of each node has the reason");
        }
        Bytes content = answer.slice(1);
        if (answer.at(0) != DONE) {
            throw new InvalidRequestException(content.toUtf8());
        }
        return content;
    }
}
