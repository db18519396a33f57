package io.raftkit.coordination;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Elects one process of a cluster to do something. This has nothing to do with the leader of the Raft cluster.
 *
 * <pre>{@code
 * Candidacy candidacy = coordination.leadership("scheduler", "host1:8080").whileLeading(leadership -> {
 *     while (leadership.isSurelyMine()) {
 *         runNextJob(leadership.token());
 *     }
 * });
 * }</pre>
 *
 * <p>To lead without a task, use {@link #campaign} and {@link Candidacy#isLeader}.
 */
public final class Leadership {
    /** The task that the leader runs. */
    @FunctionalInterface
    public interface Task {
        /**
         * Runs on a thread of its own, which is interrupted when the leadership is lost or the candidacy closed. The
         * task must then end soon. If it returns or throws, the leadership passes to the next candidate.
         *
         * @param leadership gives the fencing token, and tells whether this process still leads
         */
        void run(Held leadership) throws Exception;
    }

    /**
     * Is notified when this process gains and loses the leadership. The two calls alternate, on the thread of the
     * candidacy, and may block.
     */
    public interface Listener {
        /**
         * This process leads. The thread is interrupted if the leadership is lost meanwhile. If this method throws, the
         * leadership passes to the next candidate.
         *
         * @param token the fencing token
         */
        default void gained(long token) {}

        /**
         * This process no longer leads. After a revocation, or if the candidacy was closed, the next leader begins when
         * this method has returned. If the session has ended, or more than the session timeout has passed since the
         * revocation, another process may lead already.
         */
        default void lost() {}
    }

    /**
     * The process that leads.
     *
     * @param self the leader's label, see {@link Coordination#leadership(String, String)}
     * @param token its fencing token
     */
    public record Leader(String self, long token) {}

    private final Coordination coordination;
    private final String name;
    private final String resource;
    private final FencedLock lock;

    Leadership(Coordination coordination, String name, String resource, FencedLock lock) {
        this.coordination = coordination;
        this.name = name;
        this.resource = resource;
        this.lock = lock;
    }

    /**
     * Campaigns for the leadership, and runs the task each time this process leads. After the task has ended, this
     * process campaigns again.
     *
     * @return the candidacy; close it to stop campaigning
     * @throws IllegalStateException if the node was never started, or the {@link Coordination} is closed
     */
    public Candidacy whileLeading(Task task) {
        return Candidacy.begin(coordination, name, lock, task);
    }

    /**
     * Campaigns for the leadership, and again after each loss, until the candidacy is closed. Ask {@link
     * Candidacy#isLeader} before each step that only the leader may take.
     *
     * @return the candidacy; close it to stop campaigning
     * @throws IllegalStateException if the node was never started, or the {@link Coordination} is closed
     */
    public Candidacy campaign() {
        return campaign(new Listener() {});
    }

    /** Like {@link #campaign()}, and tells a listener of each change. */
    public Candidacy campaign(Listener listener) {
        return whileLeading(leadership -> {
            try {
                listener.gained(leadership.token());
                leadership.lost().join();
            } finally {
                leadership.onLoss(() -> {});
                Thread.interrupted(); // clears the interrupt flag, so that listener.lost() can block
                listener.lost();
            }
        });
    }

    /** The lock behind this leadership. Its holder is the leader. */
    public FencedLock lock() {
        return lock;
    }

    /** The current leader. It may have lost the leadership when you get the answer. */
    public Optional<Leader> leader() {
        return coordination.await("leader()", this::leaderAsync);
    }

    /** Like {@link #leader}. */
    public CompletableFuture<Optional<Leader>> leaderAsync() {
        return coordination.query(Messages.queryHolder(resource), answer -> {
            if (answer.isEmpty()) {
                return Optional.empty();
            }
            try (DataInputStream source = Messages.read(answer)) {
                long token = source.readLong();
                return Optional.of(new Leader(source.readUTF(), token));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
