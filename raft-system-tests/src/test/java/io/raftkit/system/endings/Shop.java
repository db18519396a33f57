package io.raftkit.system.endings;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.JsonCodec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.Since;
import io.raftkit.typed.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.LongFunction;

/** Correct applications. Version 2 raises the price behind a version check, and version 3 deletes the check. */
enum Shop {
    UNTYPED,
    TYPED,
    /** Relies on its whole log, and so keeps the check. */
    EMPTY_CAPTURE,
    REMOVES_FIELD,
    ADDS_THEN_REMOVES_FIELD;

    record Buy(String seat) {}

    interface State {
        long revenue();
    }

    record WithNote(long revenue, String note) implements State {}

    record WithBoth(long revenue, String note, @Since(2) long points) implements State {}

    @JsonIgnoreProperties("note")
    record WithPoints(long revenue, @Since(2) long points) implements State {}

    @JsonIgnoreProperties("note")
    record Bare(long revenue) implements State {}

    private static final Protocol<Buy, String, String> PROTOCOL =
            new Protocol<>(JsonCodec.of(Buy.class), Codec.TEXT, Codec.TEXT);

    static final Bytes BUY = PROTOCOL.command(new Buy("A1"));

    StateMachine machine(int version) {
        return switch (this) {
            case UNTYPED -> new Untyped(version);
            case TYPED -> PROTOCOL.stateMachine(new Typed(new Untyped(version), true));
            case EMPTY_CAPTURE -> PROTOCOL.stateMachine(new Typed(new Untyped(Math.min(version, 2)), false));
            case REMOVES_FIELD ->
                version < 3 ? declared(version, sum -> new WithNote(sum, "")) : declared(version, Bare::new);
            case ADDS_THEN_REMOVES_FIELD ->
                switch (version) {
                    case 1 -> declared(version, sum -> new WithNote(sum, ""));
                    case 2 -> declared(version, sum -> new WithBoth(sum, "", 0));
                    default -> declared(version, sum -> new WithPoints(sum, 0));
                };
        };
    }

    /** The price in the result of {@link #BUY}, or the revenue in that of a query. */
    long amountIn(Bytes result) {
        return Long.parseLong(this == UNTYPED ? result.toUtf8() : PROTOCOL.result(result));
    }

    private static long price(int version, ApplyContext context) {
        return version == 3 || context.applicationVersion() >= 2 ? 60 : 50;
    }

    private static <S extends State> StateMachine declared(int version, LongFunction<S> withRevenue) {
        return PROTOCOL.stateMachine(new DeclaredStateMachine<Buy, String, String, S>(withRevenue.apply(0)) {
            @Override
            public String apply(ApplyContext context, Buy command) {
                setState(withRevenue.apply(state().revenue() + price(version, context)));
                return Long.toString(price(version, context));
            }

            @Override
            public String query(String query) {
                return Long.toString(state().revenue());
            }
        });
    }

    private static final class Untyped implements StateMachine {
        private final int version;
        private long revenue;

        Untyped(int version) {
            this.version = version;
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            revenue += price(version, context);
            return Bytes.utf8(Long.toString(price(version, context)));
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.utf8(Long.toString(revenue));
        }

        @Override
        public Capture capture() {
            return query(Bytes.EMPTY)::writeTo;
        }

        @Override
        public void restore(InputStream source) throws IOException {
            revenue = Long.parseLong(Bytes.wrap(source.readAllBytes()).toUtf8());
        }
    }

    private record Typed(Untyped books, boolean captures) implements TypedStateMachine<Buy, String, String> {
        @Override
        public List<?> wrappedStateMachines() {
            return List.of();
        }

        @Override
        public String apply(ApplyContext context, Buy command) {
            return books.apply(context, BUY).toUtf8();
        }

        @Override
        public String query(String query) {
            return books.query(Bytes.EMPTY).toUtf8();
        }

        @Override
        public Capture capture() {
            return captures ? books.capture() : target -> {};
        }

        @Override
        public void restore(InputStream source) throws IOException {
            if (captures) {
                books.restore(source);
            }
        }
    }
}
