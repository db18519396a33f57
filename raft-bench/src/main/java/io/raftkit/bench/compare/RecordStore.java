package io.raftkit.bench.compare;

import io.raftkit.RaftAccess;
import io.raftkit.bench.cluster.KeyValueMap;
import io.raftkit.bench.cluster.KeyValueStateMachine;
import io.raftkit.codec.v1.RequestIdV1;
import io.raftkit.spi.StateMachine;
import io.raftkit.typed.Codec;
import io.raftkit.typed.JsonCodec;
import io.raftkit.typed.ProtobufCodec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.TypedClient;
import io.raftkit.typed.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * {@link KeyValueMap} as a typed state machine whose values are text.
 *
 * @param commands the codec of the commands
 * @param put creates the command for a key and a value
 * @param key reads the key of a command
 * @param value reads its value
 */
record RecordStore<C>(
        Codec<C> commands, BiFunction<Long, String, C> put, ToLongFunction<C> key, Function<C, String> value)
        implements TypedApplication {
    static RecordStore<RecordCommand> json() {
        return new RecordStore<>(
                JsonCodec.of(RecordCommand.class), RecordCommand.Put::new, RecordCommand::key, RecordCommand::value);
    }

    /**
     * A store with protobuf commands. It reuses {@code RequestIdV1}, an existing generated message with a number and a
     * string, so that this module needs no protoc.
     */
    static RecordStore<RequestIdV1> protobuf() {
        return new RecordStore<>(
                ProtobufCodec.of(RequestIdV1.getDefaultInstance()),
                (key, value) ->
                        RequestIdV1.newBuilder().setNumber(key).setOrigin(value).build(),
                RequestIdV1::getNumber,
                RequestIdV1::getOrigin);
    }

    private Protocol<C, String, String> protocol() {
        return new Protocol<>(commands, Codec.TEXT, Codec.TEXT);
    }

    @Override
    public StateMachine stateMachine() {
        KeyValueStateMachine state = new KeyValueStateMachine();
        return protocol().stateMachine(new TypedStateMachine<>() {
            @Override
            public List<?> wrappedStateMachines() {
                return List.of(); // the other state machine serves only as a map
            }

            @Override
            public String apply(StateMachine.ApplyContext context, C command) {
                state.map()
                        .values()
                        .put(key.applyAsLong(command), value.apply(command).getBytes(StandardCharsets.ISO_8859_1));
                return "ok";
            }

            @Override
            public String query(String query) {
                byte[] found = state.map().get(Long.parseLong(query));
                return found == null ? "" : new String(found, StandardCharsets.ISO_8859_1);
            }

            @Override
            public StateMachine.Capture capture() {
                return state.capture();
            }

            @Override
            public void restore(InputStream source) throws IOException {
                state.restore(source);
            }
        });
    }

    @Override
    public FutureRequester requester(RaftAccess access, Runnable onClose) {
        TypedClient<C, String, String> client = protocol().client(access);
        return new FutureRequester(
                command -> client.propose(typed(command)), number -> client.query(Long.toString(number)), () -> {
                    client.close();
                    onClose.run();
                });
    }

    /**
     * Converts a binary command to a typed one. Each byte of the value becomes one letter, so that the value has the
     * same size in all formats.
     */
    private C typed(byte[] command) {
        byte[] letters = new byte[command.length - Long.BYTES];
        for (int i = 0; i < letters.length; i++) {
            letters[i] = (byte) ('a' + (command[Long.BYTES + i] & 0xf));
        }
        return put.apply(ByteBuffer.wrap(command).getLong(), new String(letters, StandardCharsets.ISO_8859_1));
    }
}
