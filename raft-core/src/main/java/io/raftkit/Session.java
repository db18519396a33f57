package io.raftkit;

import io.raftkit.error.RaftException;
import io.raftkit.error.UndecidedException;
import io.raftkit.machines.MachinePrefix;
import io.raftkit.model.Bytes;
import io.raftkit.session.ClientSession;
import io.raftkit.session.OutcomeQuery;
import io.raftkit.session.SessionOpening;
import io.raftkit.spi.RequestFuture;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Applies each command exactly once (diss. 6.3), although it is sent again whenever its outcome is unknown: after a
 * time-out, a change of the leader, or the restart of a server.
 *
 * <pre>{@code
 * Session session = Session.open(node).get();
 * Bytes result = session.propose(command).get();
 * }</pre>
 *
 * <p>The commands of a session are applied in the order in which they were proposed, and many can be pending at a time.
 * The cluster keeps their results until the client has them. A session expires if the leader hears nothing from it for
 * its timeout; while the node runs and reaches the leader, the session renews itself. All methods may be called from
 * any thread.
 *
 * <p>Sessions need feature level 1, which a cluster activates as soon as all its members have answered the leader.
 * A follower's session needs {@code forwardProposals}, which is on by default.
 */
public final class Session implements AutoCloseable {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);

    private final ClientSession session;

    private Session(ClientSession session) {
        this.session = session;
    }

    /** Opens a session that expires after a minute without a connection to the leader. */
    public static CompletableFuture<Session> open(RaftAccess access) {
        return open(access, DEFAULT_TIMEOUT);
    }

    /**
     * Opens a session.
     *
     * <p>The future fails with {@code InvalidRequestException} if not all members of the cluster understand sessions,
     * and with other {@link RaftException}s if no attempt within {@code requestTimeout} has succeeded. You can always
     * try again.
     *
     * @param timeout the session expires if the leader hears nothing from it for this long; 3 s to 1 hour
     * @throws IllegalStateException if the node was never started
     */
    public static CompletableFuture<Session> open(RaftAccess access, Duration timeout) {
        return new SessionOpening<>(access.sessions(), timeout, machineOf(access), Session::new).begin();
    }

    private static @Nullable MachinePrefix machineOf(RaftAccess access) {
        return access instanceof NamedAccess named ? named.address() : null;
    }

    /**
     * Proposes a command. The future completes with the state machine's result when the command is committed and
     * applied, however long that takes.
     *
     * <p>It fails with {@code SessionExpiredException} if the session expires first: the command may or may not have
     * been applied, but will not be later. It fails with {@code OutcomeUnknownException} if the node stops or the
     * session is closed, and with {@code ResultTooLongException} if the result does not fit into a message. A command
     * fails without effect with {@code OverloadedException} if too many commands of this session are pending, and with
     * {@code InvalidRequestException} if it is too long for the leader, or the state machine refuses it in its check.
     *
     * <p>{@code cancel} returns true only if it has withdrawn the command. Otherwise it fails the future with {@link
     * UndecidedException}, and the session keeps sending the command. After {@code orTimeout}, the command is withdrawn
     * unless an attempt may have had an effect.
     *
     * @throws IllegalArgumentException if the command is longer than a node's {@code maxCommandBytes} less 25 bytes, or
     *     than half of a client's {@code maxPendingBytes}
     */
    public CompletableFuture<Bytes> propose(Bytes command) {
        return session.propose(command, 0);
    }

    /**
     * Proposes a command like {@link #propose(Bytes)}, and waits no longer than {@code maxWait} for its outcome.
     *
     * <p>If the command was definitely not appended within {@code requestTimeout} or {@code maxWait}, for instance
     * because there was no leader, the session withdraws it, and the future fails with the reason of the last attempt.
     * For overloaded links or disks, it waits for all of {@code maxWait}. In any overload, the future fails early with
     * {@code OverloadedException} if the command cannot be answered within {@code maxWait}.
     * If it may have been appended, but has no outcome after {@code maxWait}, the future fails with
     * {@link UndecidedException}, and the session keeps sending the command. {@link #ask} for the outcome later: the
     * exception's handle is enough, also in another process.
     */
    public CompletableFuture<Bytes> propose(Bytes command, Duration maxWait) {
        return session.propose(command, 0, maxWait);
    }

    /**
     * Blocks until this session has room for the command, then proposes it like {@link #propose(Bytes)}. Use it for
     * bulk loads: no command is refused as overloaded while later ones are applied. The wait ends with the session.
     *
     * <p>A session holds at most 16,000 pending commands, and at most {@code maxPendingBytes}. While the leader is
     * overloaded, the limit drops to the commands that the leader can apply in 1.5 times {@code requestTimeout}. This
     * method waits earlier, so that other clients are still served: it keeps about a second of work pending, but at
     * least 64 commands.
     *
     * <p>While you hold a lock that {@code apply} or a callback waits for, no command completes. This method notices
     * that after 0.1 s, and goes on until the session is full. It cannot see read locks, semaphores, or the locks of a
     * virtual thread: use {@link #propose(Bytes)} under those.
     *
     * @throws InterruptedException if the thread is interrupted while it waits; the command is not proposed
     * @throws IllegalStateException on a thread that runs callbacks of the node or client, or if the session is full
     *     and a lock of the caller has blocked its answers for the request timeout; the command is not proposed
     */
    public CompletableFuture<Bytes> proposeWhenRoom(Bytes command) throws InterruptedException {
        return session.proposeWhenRoom(command);
    }

    /**
     * Creates a {@link PreparedCommand}, whose handle for {@link #ask} is known before the command is sent. Needs
     * feature level 2: below it, proposing the command fails with {@code InvalidRequestException}.
     *
     * @throws IllegalArgumentException if the command is too long for {@link #propose(Bytes)}. The actual limit for a
     *     prepared command is 8 bytes lower, and is checked when the command is proposed
     */
    public PreparedCommand<Bytes> prepare(Bytes command) {
        long ticket = session.ticketFor(command);
        return new PreparedCommand<>() {
            @Override
            public Bytes handle() {
                return session.handle(command, ticket);
            }

            @Override
            public CompletableFuture<Bytes> propose() {
                return session.propose(command, ticket);
            }

            @Override
            public CompletableFuture<Bytes> propose(Duration maxWait) {
                return session.propose(command, ticket, maxWait);
            }
        };
    }

    /**
     * Asks for the outcome of a command. If the command was applied, the future returns the original result. Otherwise
     * the command is applied now. Unless it is a {@link PreparedCommand}, the session's earlier commands that are not
     * applied yet are applied with it.
     *
     * <p>The future can fail with:
     *
     * <ul>
     *   <li>{@link UndecidedException} after {@code maxWait} or {@code cancel}, or when the node or client stops: ask
     *       again.
     *   <li>{@code InvalidRequestException}: the command was refused, and is never applied.
     *   <li>{@code ResultLostException}: it was applied, but the cluster keeps only the latest 4 MiB of such results
     *       for a session. {@code ResultTooLongException}: it was applied, but its result does not fit into a message.
     *   <li>{@code SessionExpiredException}: the session has ended, for instance because its process was gone for
     *       longer than its timeout. The command may have been applied, but will not be later.
     *   <li>{@code OutcomeUnknownException}: {@code access} reaches another cluster than the session did, also after a
     *       recovery, or the cluster no longer knows. Below feature level 2, it forgets an outcome as soon as the
     *       session has received it. A client that may only read cannot ask.
     * </ul>
     *
     * @param access any node or client of the cluster; the handle names the state machine
     * @param handle the handle of an {@link UndecidedException} or a {@link PreparedCommand}
     * @throws IllegalArgumentException if {@code handle} is not a valid handle
     */
    public static CompletableFuture<Bytes> ask(RaftAccess access, Bytes handle, Duration maxWait) {
        OutcomeQuery query = new OutcomeQuery(access.sessions(), handle, maxWait);
        CompletableFuture<Bytes> answer = query.ask();
        MachinePrefix machine = query.machine(machineOf(access));
        return machine == null ? answer : RequestFuture.map(answer, machine::result);
    }

    /** The number of this session, which the state machine gets as {@code ApplyContext.session}. */
    public long id() {
        return session.id();
    }

    /**
     * The time for which the cluster is certain to keep this session, even if it hears nothing more from it; zero if
     * the session may have ended. Counted from the latest request that was answered, by the monotonic or the wall
     * clock, whichever advanced more. It is wrong if both stand still, as on a virtual machine that was paused.
     */
    public Duration remaining() {
        return session.remaining();
    }

    /** Whether this client knows that the session has expired, was closed, or that its node has stopped. */
    public boolean hasEnded() {
        return session.hasEnded();
    }

    /**
     * Completes when the session {@link #hasEnded}. Cancel a future that you no longer need, because the session
     * references it until then.
     */
    public CompletableFuture<Void> ended() {
        return session.ended();
    }

    /**
     * The index at which the latest answered command was applied. {@code Consistency.atLeast} with it lets any node
     * answer a query from a state that contains all answered commands of this session.
     */
    public long lastIndex() {
        return session.lastIndex();
    }

    /** Ends the session. Its pending commands fail with {@code OutcomeUnknownException}. */
    @Override
    public void close() {
        session.close();
    }
}
