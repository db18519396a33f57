package io.raftkit;

import io.raftkit.model.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A command whose handle (the bytes with which {@link Session#ask} finds its outcome) is available before the command
 * is sent. A caller that stores the handle can find out the outcome even after a crash.
 *
 * <pre>{@code
 * PreparedCommand<Bytes> payment = session.prepare(command);
 * outbox.store(payment.handle());
 * Bytes result = payment.propose().get();
 *
 * Bytes result = Session.ask(access, outbox.load(), Duration.ofSeconds(10)).get();     // after a restart
 * }</pre>
 *
 * <p>The command is applied at most once, however often it is proposed or passed to {@link Session#ask}. A prepared
 * command that is never used has no effect and delays no other command.
 *
 * <p>A handle is valid while its session lives, so pass {@code Session.open} a timeout that covers your restart, at
 * most an hour. A prepared command that is applied by {@code ask} is not ordered with the session's other commands, so
 * ask for one handle at a time.
 *
 * @param <R> the type of the result
 */
public interface PreparedCommand<R> {
    /** The handle for {@link Session#ask}, valid while the session lives. It contains the command. */
    Bytes handle();

    /** Proposes the command, after those that were proposed before this call. See {@link Session#propose(Bytes)}. */
    CompletableFuture<R> propose();

    /**
     * Proposes the command like {@link #propose()}. After {@code maxWait} without an outcome, the future fails with
     * {@code UndecidedException}, and the session keeps sending the command.
     */
    CompletableFuture<R> propose(Duration maxWait);
}
