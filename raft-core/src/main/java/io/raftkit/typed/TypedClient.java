package io.raftkit.typed;

import io.raftkit.Consistency;
import io.raftkit.PreparedCommand;
import io.raftkit.RaftAccess;
import io.raftkit.Session;
import io.raftkit.model.Bytes;
import io.raftkit.model.Published;
import io.raftkit.spi.RequestFuture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A client that proposes commands, runs queries and follows events with Java objects instead of bytes. This example
 * uses the protocol {@code bank} from the example in {@link Protocol}:
 *
 * <pre>{@code
 * try (TypedClient<Command, String, Long> client = bank.client(node)) {
 *     client.propose(new Command.Deposit("alice", 5)).get();
 *     long balance = client.query("alice").get();  // linearizable, so it includes the deposit
 * }
 * }</pre>
 *
 * <p>Commands go through a {@link Session}, so each is applied once, in the order of the calls. If the session expires,
 * its pending commands fail with {@code SessionExpiredException} and are never sent again; the next command opens a new
 * session. A command fails without effect if no session can be opened. Queries and events need no session.
 *
 * <p>A command or query that implements {@link Returns} gets the result type that it names. Never pass the parameter
 * {@code none}: it only makes the compiler prefer the method for {@code Returns} where both would apply.
 */
public final class TypedClient<C, Q, R> implements AutoCloseable {
    private final Protocol<C, Q, R> protocol;
    private final RaftAccess access;
    private final Sessions sessions;

    TypedClient(Protocol<C, Q, R> protocol, RaftAccess access, Sessions sessions) {
        this.protocol = protocol;
        this.access = access;
        this.sessions = sessions;
    }

    /**
     * Proposes a command. See {@link Session#propose}.
     *
     * @throws IllegalArgumentException if the command cannot be encoded, or is too long for {@link Session#propose}.
     *     This method and the others that take a command then throw, instead of returning a failed future
     */
    public CompletableFuture<R> propose(C command, Void... none) {
        Bytes encoded = protocol.command(command);
        return result(sessions.submit(encoded, null, (session, waited) -> session.propose(encoded)));
    }

    /** Like {@link #propose(Object, Void...)}, with the result type that the command names. */
    public <T extends R> CompletableFuture<T> propose(Returns<T> command) {
        return narrowed(command, propose(asCommand(command)));
    }

    /**
     * Proposes a command, and waits at most {@code maxWait}. If the outcome is then unknown, the exception carries a
     * handle for {@link #ask}. See {@link Session#propose(Bytes, Duration)}.
     */
    public CompletableFuture<R> propose(C command, Duration maxWait, Void... none) {
        Bytes encoded = protocol.command(command);
        return result(sessions.submit(
                encoded, maxWait, (session, waited) -> session.propose(encoded, maxWait.minus(waited))));
    }

    /** Like {@link #propose(Object, Duration, Void...)}, with the result type that the command names. */
    public <T extends R> CompletableFuture<T> propose(Returns<T> command, Duration maxWait) {
        return narrowed(command, propose(asCommand(command), maxWait));
    }

    /**
     * Blocks until there is a session whose queue has capacity for the command, then proposes it. See
     * {@link Session#proposeWhenRoom}. Stop a bulk load at the first future that fails: after an expiry, later commands
     * go into a new session.
     *
     * <p>It can wait after 64 commands, so it deadlocks under a lock that {@code apply} or a callback takes. Use
     * {@link #propose(Object, Void...)} under such a lock.
     */
    public CompletableFuture<R> proposeWhenRoom(C command, Void... none) throws InterruptedException {
        return result(sessions.proposeWhenRoom(protocol.command(command)));
    }

    /** Like {@link #proposeWhenRoom(Object, Void...)}, with the result type that the command names. */
    public <T extends R> CompletableFuture<T> proposeWhenRoom(Returns<T> command) throws InterruptedException {
        return narrowed(command, proposeWhenRoom(asCommand(command)));
    }

    /**
     * Assigns a handle (an id for {@link #ask}) to a command without sending the command. Completes as soon as a
     * session is open. The command belongs to that session. See {@link Session#prepare}.
     */
    public CompletableFuture<PreparedCommand<R>> prepare(C command, Void... none) {
        return prepareWith(command, this::result);
    }

    /** Like {@link #prepare(Object, Void...)}, with the result type that the command names. */
    public <T extends R> CompletableFuture<PreparedCommand<T>> prepare(Returns<T> command) {
        return prepareWith(asCommand(command), answer -> narrowed(command, result(answer)));
    }

    private <T> CompletableFuture<PreparedCommand<T>> prepareWith(
            C command, Function<CompletableFuture<Bytes>, CompletableFuture<T>> decode) {
        Bytes encoded = protocol.command(command);
        return sessions.submit(encoded, null, (session, waited) -> {
            CompletableFuture<PreparedCommand<T>> prepared = new RequestFuture<>(access.sessions()::isOwnThread);
            prepared.complete(typed(session.prepare(encoded), decode));
            return prepared;
        });
    }

    private static <T> PreparedCommand<T> typed(
            PreparedCommand<Bytes> prepared, Function<CompletableFuture<Bytes>, CompletableFuture<T>> decode) {
        return new PreparedCommand<>() {
            @Override
            public Bytes handle() {
                return prepared.handle();
            }

            @Override
            public CompletableFuture<T> propose() {
                return decode.apply(prepared.propose());
            }

            @Override
            public CompletableFuture<T> propose(Duration maxWait) {
                return decode.apply(prepared.propose(maxWait));
            }
        };
    }

    /**
     * Looks up the outcome of a command by its {@linkplain PreparedCommand#handle handle}, even from another process.
     * See {@link Session#ask}.
     */
    public CompletableFuture<R> ask(Bytes handle, Duration maxWait) {
        return result(Session.ask(access, handle, maxWait));
    }

    private CompletableFuture<R> result(CompletableFuture<Bytes> answer) {
        return RequestFuture.map(answer, encoded -> {
            try {
                return protocol.result(encoded);
            } catch (IllegalArgumentException e) {
                throw undecodable("the command was applied, but its result", e);
            }
        });
    }

    private static <T> CompletableFuture<T> narrowed(Returns<T> request, CompletableFuture<?> answer) {
        return RequestFuture.map(answer, result -> DeclaredResults.require(request, result));
    }

    @SuppressWarnings("unchecked") // no signature can demand both types, and the codec refuses a foreign class
    private C asCommand(Returns<?> command) {
        return (C) command;
    }

    @SuppressWarnings("unchecked")
    private Q asQuery(Returns<?> query) {
        return (Q) query;
    }

    /**
     * Queries the state linearizably. See {@link RaftAccess#query}.
     *
     * @throws IllegalArgumentException if the query cannot be encoded. Like {@code propose}, all methods that
     *     take a query then throw, instead of returning a failed future
     */
    public CompletableFuture<R> query(Q query, Void... none) {
        return query(query, Consistency.LINEARIZABLE);
    }

    /** Queries the state with the given consistency. */
    public CompletableFuture<R> query(Q query, Consistency consistency, Void... none) {
        return query(protocol.ownQueries(), query, consistency);
    }

    /** Like {@link #query(Object, Void...)}, with the result type that the query names. */
    public <T extends R> CompletableFuture<T> query(Returns<T> query) {
        return query(query, Consistency.LINEARIZABLE);
    }

    /** Like {@link #query(Returns)}, with the given consistency. */
    public <T extends R> CompletableFuture<T> query(Returns<T> query, Consistency consistency) {
        return narrowed(query, query(asQuery(query), consistency));
    }

    /** Runs a linearizable query with separate codecs. See {@link Queries}. */
    public <P, A> CompletableFuture<A> query(Queries<P, A> queries, P query) {
        return query(queries, query, Consistency.LINEARIZABLE);
    }

    /** Like {@link #query(Queries, Object)}, with the given consistency. */
    public <P, A> CompletableFuture<A> query(Queries<P, A> queries, P query, Consistency consistency) {
        return RequestFuture.map(access.query(queries.encode(query), consistency), queries::answer);
    }

    /** Queries the state, and also returns its log index. Pass the index to {@link #events} to follow later changes. */
    public CompletableFuture<Indexed<R>> read(Q query, Consistency consistency, Void... none) {
        return read(protocol.ownQueries(), query, consistency);
    }

    /** Like {@link #read(Object, Consistency, Void...)}, with the result type that the query names. */
    public <T extends R> CompletableFuture<Indexed<T>> read(Returns<T> query, Consistency consistency) {
        return RequestFuture.map(
                read(asQuery(query), consistency),
                answer -> new Indexed<>(answer.index(), DeclaredResults.require(query, answer.value())));
    }

    /** Like {@link #read(Object, Consistency, Void...)}, with separate query codecs. */
    public <P, A> CompletableFuture<Indexed<A>> read(Queries<P, A> queries, P query, Consistency consistency) {
        return RequestFuture.map(
                access.read(queries.encode(query), consistency),
                applied -> new Indexed<>(applied.index(), queries.answer(applied.result())));
    }

    /**
     * Passes the answer to a query to {@code state}, and then each later event to {@code event}. See {@link
     * RaftAccess#follow}. No event is skipped: if one cannot be decoded, the future fails. Closing this client does not
     * end the subscription.
     *
     * @param codec the codec that the state machine uses to encode events for {@code ApplyContext.publish}
     */
    public <E> CompletableFuture<Void> follow(
            Q query, Consumer<? super R> state, Codec<E> codec, Consumer<? super E> event, Void... none) {
        return follow(protocol.ownQueries(), query, state, codec, event);
    }

    /** Like {@link #follow(Object, Consumer, Codec, Consumer, Void...)}, with the type that the query names. */
    public <T extends R, E> CompletableFuture<Void> follow(
            Returns<T> query, Consumer<? super T> state, Codec<E> codec, Consumer<? super E> event) {
        return follow(asQuery(query), answer -> state.accept(DeclaredResults.require(query, answer)), codec, event);
    }

    /** Like {@link #follow(Object, Consumer, Codec, Consumer, Void...)}, with separate query codecs. */
    public <P, A, E> CompletableFuture<Void> follow(
            Queries<P, A> queries, P query, Consumer<? super A> state, Codec<E> codec, Consumer<? super E> event) {
        Descriptions.requireMappedFields(codec);
        return access.follow(
                queries.encode(query),
                answer -> state.accept(queries.answer(answer)),
                encoded -> event.accept(decodeEvent(encoded, codec)));
    }

    private static <E> E decodeEvent(Bytes event, Codec<E> codec) {
        try {
            return codec.decodeEarlier(event);
        } catch (RuntimeException e) {
            throw undecodable("an event", e);
        }
    }

    /**
     * Waits for the next events after {@code index}. To keep following, call this method again with the returned index.
     * See {@link RaftAccess#events(long)}.
     *
     * <p>No event is skipped. If an entry has an event that the codec cannot decode, the entries before it are
     * delivered, and the next call fails with {@code IllegalArgumentException}.
     *
     * @param codec the codec that the state machine uses to encode events for {@code ApplyContext.publish}
     */
    public <E> CompletableFuture<Indexed<List<E>>> events(long index, Codec<E> codec) {
        Descriptions.requireMappedFields(codec);
        return RequestFuture.map(access.events(index), published -> decode(published, codec));
    }

    private static <E> Indexed<List<E>> decode(List<Published> published, Codec<E> codec) {
        List<E> events = new ArrayList<>();
        long index = 0;
        for (Published entry : published) {
            try {
                // decodeEarlier ignores fields that another version has. The feed does not look for renamed fields: an
                // old event would stop it for good once one field was removed and another added.
                events.addAll(entry.events().stream().map(codec::decodeEarlier).toList());
                index = entry.index();
            } catch (RuntimeException e) {
                if (index > 0) {
                    break;
                }
                throw undecodable("an event of entry " + entry.index(), e);
            }
        }
        return new Indexed<>(index, Collections.unmodifiableList(events));
    }

    /** Leaves an exception of the codec's own class unchanged, because the application may catch that class. */
    private static RuntimeException undecodable(String subject, RuntimeException cause) {
        if (cause.getClass() != IllegalArgumentException.class) {
            return cause;
        }
        return new IllegalArgumentException(
                subject + " cannot be decoded. Upgrade this client, or correct its codec: " + cause.getMessage(),
                cause);
    }

    /** Ends the session. Later commands fail with {@code SessionExpiredException}. */
    @Override
    public void close() {
        sessions.close();
    }
}
