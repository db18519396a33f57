package io.raftkit.typed;

import io.raftkit.model.Bytes;
import io.raftkit.spi.QueryCapture;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decodes queries and encodes their results, for both direct and captured (two-step) queries. */
final class TypedQueries<Q, A> {
    private record Decoded<T>(Bytes bytes, T value) {}

    private final ProtocolStateMachine.Answering<Q, A> by;

    /** Keeps codecs that are not thread-safe from running at the same time. */
    private final CommandReader<?> commands;

    /**
     * The last query for which the application returned no {@link QueryCapture}, kept so that {@link #answer} need not
     * decode again.
     */
    private @Nullable Decoded<Q> declined;

    TypedQueries(ProtocolStateMachine.Answering<Q, A> by, CommandReader<?> commands) {
        this.by = by;
        this.commands = commands;
    }

    Optional<QueryCapture<Bytes>> capture(Bytes query) {
        Q value = decode(query);
        QueryCapture<A> capture = by.capture().apply(value).orElse(null);
        declined = capture == null ? new Decoded<>(query, value) : null;
        return capture == null ? Optional.empty() : Optional.of(capture.map(this::encode));
    }

    /** Answers a query. If the caller, such as a wrapper, skipped {@link #capture}, runs both steps here. */
    Bytes answer(Bytes query) {
        Decoded<Q> known = declined;
        declined = null;
        if (known != null && known.bytes().equals(query)) {
            return encode(by.answer().apply(known.value()));
        }
        Q value = decode(query);
        try (QueryCapture<A> capture = by.capture().apply(value).orElse(null)) {
            return encode(capture == null ? by.answer().apply(value) : capture.answer());
        }
    }

    private Q decode(Bytes query) {
        return commands.exclusively(by.codecs().queries(), () -> by.codecs().query(query));
    }

    private Bytes encode(A answer) {
        return Answers.done(
                commands.exclusively(by.codecs().answers(), () -> by.codecs().encodeAnswer(answer)));
    }
}
