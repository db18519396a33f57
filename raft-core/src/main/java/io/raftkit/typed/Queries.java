package io.raftkit.typed;

import io.raftkit.model.Bytes;
import io.raftkit.typed.json.EncodingMode;
import java.util.function.Function;

/**
 * Codecs for queries whose result type differs from that of commands. They replace the query codecs of a
 * {@link Protocol}, in the state machine and in its clients.
 *
 * <pre>{@code
 * Queries<String, Statement> statements = new Queries<>(Codec.TEXT, JsonCodec.of(Statement.class));
 *
 * builder.stateMachine(bank.stateMachine(machine, statements, machine::statement));
 * Statement statement = client.query(statements, "alice").get();
 * }</pre>
 */
public record Queries<Q, A>(Codec<Q> queries, Codec<A> answers) {
    /**
     * Checks the types of JSON codecs.
     *
     * @throws IllegalArgumentException if a type breaks the rules of {@link JsonCodec}; the message names the field
     */
    public Queries {
        Descriptions.requireMappedFields(queries);
        Descriptions.requireMappedFields(answers);
    }

    Bytes encodeAnswer(A answer) {
        return EncodingMode.QUERY.run(() -> Answers.encode(answers, answer));
    }

    Bytes encode(Q query) {
        return EncodingMode.QUERY.run(() -> queries.encode(query));
    }

    Q query(Bytes encoded) {
        return decodeOrLegacy(queries, Descriptions.trustingReserved(queries)::decode, encoded);
    }

    /** Decodes a result, ignoring fields that a later application version has added. */
    A answer(Bytes encoded) {
        return decodeOrLegacy(answers, answers::decodeEarlier, Answers.result(encoded));
    }

    /**
     * Tries {@code decode}, then {@link Codec#decodeLegacy}. Leniency is safe here: queries and results cannot make
     * replicas diverge.
     */
    private static <T> T decodeOrLegacy(Codec<T> codec, Function<Bytes, T> decode, Bytes encoded) {
        try {
            return decode.apply(encoded);
        } catch (IllegalArgumentException refusal) {
            try {
                return codec.decodeLegacy(encoded);
            } catch (IllegalArgumentException _) {
                throw refusal;
            }
        }
    }
}
