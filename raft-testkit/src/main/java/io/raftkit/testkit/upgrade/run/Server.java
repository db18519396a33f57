package io.raftkit.testkit.upgrade.run;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A node from one start to its end. */
final class Server {
    /** The application version that a node runs; {@code isHeld} is the value for {@code holdVersion}. */
    record Deployment(Version version, boolean isNew, boolean isHeld) {
        @Override
        public String toString() {
            return (isNew ? "new" : "old") + " version " + version.number() + (isHeld ? ", held" : "");
        }

        /**
         * Reports a failure of a node. Throws a {@link Refusal} for the new version, which may only have declined the
         * upgrade, and an {@link AssertionError} for the old version, which must never fail.
         */
        void fail(String what, Throwable cause) {
            if (isNew) {
                throw new Refusal(what, cause);
            }
            throw new AssertionError(what + ": " + Refusal.explain(cause), cause);
        }
    }

    private final RaftNode node;
    private final StateMachine machine;
    private final Deployment deployment;
    private @Nullable CompletableFuture<Session> session;

    Server(RaftNode node, StateMachine machine, Deployment deployment) {
        this.node = node;
        this.machine = machine;
        this.deployment = deployment;
    }

    RaftNode node() {
        return node;
    }

    Deployment deployment() {
        return deployment;
    }

    CompletableFuture<Bytes> proposeInSession(Bytes command) {
        if (session == null
                || session.isCompletedExceptionally()
                || (session.isDone() && session.join().hasEnded())) {
            session = Session.open(node);
        }
        return session.thenCompose(open -> open.propose(command));
    }

    boolean isValid(Bytes command) {
        try {
            var _ = machine.check(command);
            return true;
        } catch (RuntimeException e) {
            return false;
        }
    }

    Journal.Answer answer(Bytes query, Consumer<RuntimeException> onFailure) {
        try (QueryCapture<Bytes> capture = machine.captureQuery(query).orElse(() -> machine.query(query))) {
            return new Journal.Answer(toString(), query, List.of(capture.answer()));
        } catch (RuntimeException e) {
            onFailure.accept(e);
            return new Journal.Answer(toString(), query, List.of());
        }
    }

    /**
     * Whether the node's application version is the cluster's active one, and it reports no risk {@code VERSION_HELD}.
     */
    boolean isInForce() {
        return node.status().configuration().levels().application()
                        == deployment.version().number()
                && node.risks().stream().noneMatch(risk -> risk.kind() == Risk.Kind.VERSION_HELD);
    }

    /**
     * Closes the node and its state machine. A leader does not wait for a successor first, because virtual time cannot
     * pass during this call.
     */
    void close() {
        node.close();
        if (machine instanceof AutoCloseable closeable) {
            try {
                closeable.close();
            } catch (Exception e) {
                throw new IllegalStateException("closing the state machine of " + this + " failed", e);
            }
        }
    }

    static String name(NodeId id, Deployment deployment) {
        return id + " (" + deployment + ")";
    }

    @Override
    public String toString() {
        return name(node.id(), deployment);
    }
}
