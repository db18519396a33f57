package io.raftkit.examples.kv;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Performs {@link Commands} and {@link Queries} on a state, wherever it is stored. */
final class Interpreter {
    private static final byte[] NO = {0};
    private static final byte[] YES = {1};

    private Interpreter() {}

    /**
     * Performs a command.
     *
     * <p>A command that this version cannot read changes nothing, and its result says why: {@link Commands#refusal}. An
     * exception would stop every node, and again after each restart, because the command stays in the log. New kinds of
     * commands are refused like unknown ones until all nodes support them; otherwise the nodes' states would differ.
     */
    static Bytes apply(ApplyContext context, Bytes command, State state) {
        state.advance(context);
        try {
            return applyReadable(command, state);
        } catch (IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException e) {
            return Commands.refused("the command of entry " + context.index() + " cannot be read: " + e.getMessage());
        }
    }

    /** Applies a command. Decodes all of it before changing the state, so that a malformed command has no effect. */
    private static Bytes applyReadable(Bytes command, State state) {
        byte kind = command.at(0);
        if (kind > Commands.COMPARE_AND_SET && !state.hasVersions()) {
            throw new IllegalArgumentException("unknown command " + kind);
        }
        if (kind == Commands.NOW) {
            return Bytes.EMPTY;
        }
        String key = Commands.key(command);
        return switch (kind) {
            case Commands.SET -> {
                long version = state.put(key, Commands.value(command), 0);
                yield version == 0 ? Bytes.EMPTY : new Written(Written.Outcome.DONE, version).encode();
            }
            case Commands.DELETE -> Bytes.wrap(state.remove(key) ? YES : NO);
            case Commands.COMPARE_AND_SET -> Commands.result(compareAndSet(key, Commands.value(command), state));
            case Commands.WRITE -> once(Write.decode(key, Commands.value(command)), command, state);
            default -> throw new IllegalArgumentException("unknown command " + kind);
        };
    }

    /** Performs a write, unless a result is stored for its id, or it has an id and no more results can be stored. */
    private static Bytes once(Write write, Bytes command, State state) {
        if (write.id().isEmpty()) {
            return perform(write, state).encode();
        }
        Bytes digest = Digest.ofShort(command);
        @Nullable Bytes known = state.answer(write.id());
        if (known != null) {
            return known.slice(0, digest.length()).equals(digest)
                    ? known.slice(digest.length())
                    : Written.of(Written.Outcome.OTHER_WRITE).encode();
        }
        if (!state.hasRoomForAnswers()) {
            return Written.of(Written.Outcome.TOO_MANY_IDS).encode();
        }
        Bytes result = perform(write, state).encode();
        byte[] answer = Arrays.copyOf(digest.toByteArray(), digest.length() + result.length());
        result.copyTo(answer, digest.length());
        state.keepAnswer(write.id(), Bytes.wrap(answer));
        return result;
    }

    private static Written perform(Write write, State state) {
        boolean isAllowed = write.expected().isEmpty() || write.allows(state.get(write.key()));
        if (!isAllowed) {
            return Written.of(Written.Outcome.OTHER_VALUE);
        }
        if (write.value() == null) {
            return Written.of(state.remove(write.key()) ? Written.Outcome.DONE : Written.Outcome.ABSENT);
        }
        return new Written(Written.Outcome.DONE, state.put(write.key(), write.value(), write.secondsToLive()));
    }

    private static Commands.Found compareAndSet(String key, Bytes operands, State state) {
        boolean orAbsent = operands.at(0) == 1;
        int length = operands.slice(1, Integer.BYTES).asByteBuffer().getInt();
        Bytes expected = operands.slice(1 + Integer.BYTES, length);
        Bytes value = operands.slice(1 + Integer.BYTES + length);
        @Nullable Pair present = state.get(key);
        boolean matches = present == null ? orAbsent : present.value().equals(expected);
        if (matches) {
            state.put(key, value, 0);
        }
        if (present == null) {
            return Commands.Found.ABSENT;
        }
        return matches ? Commands.Found.EXPECTED_VALUE : Commands.Found.OTHER_VALUE;
    }

    static Bytes query(Bytes query, State state) {
        return switch (query.at(0)) {
            case Queries.GET -> Queries.resultOf(state.stored(Commands.key(query)));
            case Queries.PAGE -> Queries.pageOf(state, query);
            case Queries.BEGIN_LIST, Queries.NEXT_OF_LIST, Queries.END_LIST -> Queries.partOf(state, query);
            case Queries.SIZE ->
                Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(state.size()).array());
            case Queries.DIGEST -> digest(state.save());
            default -> throw new IllegalArgumentException("unknown query " + query.at(0));
        };
    }

    /** Writes a snapshot of the map that {@link State#save} has completed. */
    static void write(Pairs saved, OutputStream target) throws IOException {
        PairFormat.write(saved, new DataOutputStream(new BufferedOutputStream(target)));
    }

    private static Bytes digest(Pairs saved) {
        MessageDigest sha256 = Digest.sha256();
        try {
            write(saved, new DigestOutputStream(OutputStream.nullOutputStream(), sha256));
            return Bytes.wrap(sha256.digest());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
