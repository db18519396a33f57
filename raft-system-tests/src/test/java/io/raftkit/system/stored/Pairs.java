package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftAccess;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.typed.Codec;
import io.raftkit.typed.JsonCodec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.TypedClient;
import io.raftkit.typed.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A map with commands as records, and a numbered series of such commands. */
final class Pairs implements TypedStateMachine<Pairs.Command, String, String> {
    static final Protocol<Command, String, String> PROTOCOL =
            new Protocol<>(JsonCodec.of(Command.class), Codec.TEXT, Codec.TEXT);

    private static final Codec<State> STATE = JsonCodec.of(State.class);

    sealed interface Command {
        String key();

        /** Each value depends on the one before, so a lost or repeated command shows. */
        default String after(@Nullable String value) {
            return Integer.toHexString((value + " " + this).hashCode());
        }
    }

    record Add(String key, long amount) implements Command {}

    record Order(String key, List<String> tags, Map<String, BigDecimal> prices) implements Command {}

    record State(Map<String, String> pairs) {}

    private Map<String, String> pairs = new TreeMap<>();

    static StateMachine onHeap() {
        return PROTOCOL.stateMachine(new Pairs());
    }

    /** Sends a part of the series through a session, which stays open. */
    static void send(RaftAccess access, int from, int to) {
        TypedClient<Command, String, String> client = PROTOCOL.connect(access).join();
        for (int first = from; first < to; first += 20) {
            IntStream.range(first, Math.min(first + 20, to))
                    .mapToObj(number -> client.propose(command(number)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    /** Asserts that so many commands of the series were applied, and that a further one is. */
    static void assertApplied(RaftAccess access, int commands) {
        Pairs expected = new Pairs();
        IntStream.range(0, commands).forEach(number -> expected.put(command(number)));
        try (TypedClient<Command, String, String> client =
                PROTOCOL.connect(access).join()) {
            assertThat(client.query("").join()).isEqualTo(expected.query(""));
            assertThat(client.propose(command(1)).join()).isEqualTo(expected.put(command(1)));
        }
    }

    private static Command command(int number) {
        String key = "key-" + number % 150;
        return number % 7 == 3
                ? new Order(key, List.of("z", "ä"), Map.of("item " + number, new BigDecimal("1.25")))
                : new Add(key, number);
    }

    private String put(Command command) {
        String value = command.after(pairs.get(command.key()));
        pairs.put(command.key(), value);
        return value;
    }

    @Override
    public String apply(ApplyContext context, Command command) {
        return put(command);
    }

    @Override
    public String query(String all) {
        return pairs.toString();
    }

    @Override
    public Capture capture() {
        return STATE.encode(new State(pairs))::writeTo;
    }

    @Override
    public void restore(InputStream source) throws IOException {
        pairs = new TreeMap<>(STATE.decode(Bytes.wrap(source.readAllBytes())).pairs());
    }
}
