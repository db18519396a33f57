package io.raftkit.testkit.simulation.run;

import io.raftkit.PreparedCommand;
import io.raftkit.Session;
import io.raftkit.error.UndecidedException;
import io.raftkit.error.UnreachableException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.phrases.Causes;
import io.raftkit.testkit.simulation.cluster.ClientProcess;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulatedNode;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.FaultKind;
import io.raftkit.testkit.simulation.observation.ReadLevel;
import io.raftkit.testkit.simulation.observation.Violation;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client with a session and several concurrent commands. The session runs in the process of a node or in a separate
 * process. It expires if that process sends nothing for too long. The client opens a new session then, or when the node
 * crashes.
 */
final class SessionClient {
    private static final long SECOND = 1_000_000_000;
    private static final long LONGEST_SILENCE = 8 * SECOND;
    private static final double MEAN_TIME_OF_SESSION = 10 * SECOND;
    private static final int SHORTEST_TIMEOUT_MILLIS = 3_000;
    private static final int LONGEST_TIMEOUT_MILLIS = 4_000;

    private final SimulatedCluster cluster;
    private final ClientProcess process;
    private final SplittableRandom random;
    private final RunPlan plan;
    private final Backoff backoff;
    private final int mostPending;
    private final Duration callTimeout;

    /** The node whose process hosts the session; null if the client's own process does. */
    private @Nullable SimulatedNode host;

    private VirtualTime.Owner owner = VirtualTime.Owner.TERMINATED;
    private CompletableFuture<Session> session = new CompletableFuture<>();
    private long openedAt;

    /** The number of commands in the newest state that has answered a command of this session. */
    private long seen;

    private int pending;
    private boolean stopped;

    /** Starts a client of {@code cluster}. */
    SessionClient(SimulatedCluster cluster, RunPlan plan, SplittableRandom random) {
        this.cluster = cluster;
        this.process = new ClientProcess(cluster, random.split());
        this.random = random;
        this.plan = plan;
        this.backoff = new Backoff(cluster.settings().electionTimeout());
        this.mostPending = Draw.one(random, 1, 3, 10);
        this.callTimeout = cluster.settings().config().electionTimeout().multipliedBy(Draw.one(random, 1, 4, 12));
        scheduleNext();
    }

    /** Stops the client; its open requests continue. */
    void stop() {
        stopped = true;
    }

    /** The number of open requests. */
    int pending() {
        return pending;
    }

    private long thinkNanos() {
        return Workload.thinkNanos(cluster, plan) + backoff.nanos() / 4;
    }

    private void scheduleNext() {
        cluster.time().schedule(Draw.exponential(random, thinkNanos()), process, () -> {
            if (!stopped) {
                act();
                scheduleNext();
            }
        });
    }

    private void act() {
        boolean isSlow = !session.isDone()
                && cluster.time().now() > openedAt + cluster.settings().electionTimeout();
        if (owner.isTerminated() || isOver() || isSlow) {
            open();
        } else if (session.isDone() && pending < mostPending) {
            use(session.join());
        }
    }

    private boolean isOver() {
        return session.isCompletedExceptionally()
                || (session.isDone() && session.join().hasEnded());
    }

    private void open() {
        List<SimulatedNode> nodes = running();
        boolean isHosted = cluster.settings().config().forwardProposals() && !nodes.isEmpty() && random.nextInt(3) == 0;
        host = isHosted ? nodes.get(random.nextInt(nodes.size())) : null;
        owner = host == null ? process : host.process();
        seen = 0;
        openedAt = cluster.time().now();
        session.cancel(false);
        Duration timeout = Duration.ofMillis(random.nextInt(SHORTEST_TIMEOUT_MILLIS, LONGEST_TIMEOUT_MILLIS));
        session = Session.open(host == null ? process : host.raft().orElseThrow(), timeout);
    }

    private List<SimulatedNode> running() {
        return cluster.nodes().stream().filter(SimulatedNode::isUp).toList();
    }

    private void use(Session opened) {
        long silenceNanos = plan.sessions().silenceNanos();
        if (silenceNanos > 0 && Draw.chance(random, (double) thinkNanos() / silenceNanos)) {
            long silence = random.nextLong(LONGEST_SILENCE);
            cluster.inject(FaultKind.PAUSE, () -> "a client pauses", () -> process.pause(silence));
        } else if (Draw.chance(random, thinkNanos() / MEAN_TIME_OF_SESSION)) {
            opened.close();
        } else if (random.nextInt(3) > 0) {
            propose(opened);
        } else {
            read(opened);
        }
    }

    private void propose(Session opened) {
        pending++;
        NodeId at = host == null ? process.server() : host.id();
        Bytes command = cluster.anyCommand(random);
        if (host == null && random.nextBoolean()) {
            cluster.propose(null, at, command, numbered -> withHandle(opened, numbered), done -> pending--);
        } else {
            cluster.propose(host, at, command, opened::propose, done -> {
                pending--;
                if (opened.equals(session.getNow(null)) && done.outcome() == ClientRequest.Outcome.OK) {
                    seen = Math.max(seen, done.position());
                }
            });
        }
    }

    /**
     * Proposes a command in a random way: with a timeout, with a later cancellation, or as a {@link PreparedCommand},
     * which may never be sent. Resolves an undecided outcome with {@code Session.ask}.
     */
    private CompletableFuture<Bytes> withHandle(Session opened, Bytes command) {
        int way = random.nextInt(mayPrepare() ? 8 : 4);
        if (way < 3) {
            return decided(opened.propose(command, callTimeout));
        }
        if (way == 3) {
            return decided(cancelledLater(opened.propose(command)));
        }
        PreparedCommand<Bytes> prepared = opened.prepare(command);
        Bytes handle = prepared.handle();
        return switch (way) {
            case 4 -> decided(prepared.propose(callTimeout));
            case 5 -> decided(Session.ask(process, handle, callTimeout));
            case 6 -> { // as if the caller had crashed, and asked for the outcome while the command is still in flight
                var _ = prepared.propose();
                yield decided(Session.ask(process, handle, callTimeout));
            }
            default ->
                CompletableFuture.failedFuture(
                        new UnreachableException("the simulated client deliberately never sent this command"));
        };
    }

    private boolean mayPrepare() {
        var committed = cluster.oracles().committedLog().configurations().lastEntry();
        return committed != null && committed.getValue().levels().features() >= Levels.REVISED_RULES;
    }

    /**
     * Tries to cancel {@code answer} after a random delay. A command whose cancellation succeeds counts as refused: it
     * must never be applied.
     */
    private CompletableFuture<Bytes> cancelledLater(CompletableFuture<Bytes> answer) {
        cluster.time()
                .schedule(
                        random.nextLong(callTimeout.toNanos()) >> random.nextInt(8),
                        process,
                        () -> answer.cancel(false));
        return answer.exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                answer.isCancelled() ? new UnreachableException("it was withdrawn") : failure));
    }

    /** Asks for the outcome of an undecided command until it is known, each time with a longer timeout. */
    private CompletableFuture<Bytes> decided(CompletableFuture<Bytes> answer) {
        CompletableFuture<Bytes> outcome = new CompletableFuture<>();
        decide(outcome, answer, callTimeout);
        return outcome;
    }

    private void decide(CompletableFuture<Bytes> outcome, CompletableFuture<Bytes> answer, Duration waited) {
        var _ = answer.whenComplete((result, failure) -> {
            Throwable cause = failure == null ? null : Causes.of(failure);
            if (cause instanceof UndecidedException undecided) {
                Duration longer = waited.multipliedBy(2);
                Bytes handle = undecided.handle();
                // With a delay, the session may get and acknowledge the result before Session.ask asks for it.
                long delay = random.nextBoolean() ? 0 : random.nextLong(callTimeout.toNanos());
                cluster.time()
                        .schedule(delay, process, () -> decide(outcome, Session.ask(process, handle, longer), longer));
            } else if (cause != null) {
                outcome.completeExceptionally(cause);
            } else {
                outcome.complete(result);
            }
        });
    }

    /** Reads at any node, with read-your-writes or another consistency. */
    private void read(Session opened) {
        List<SimulatedNode> nodes = running();
        if (nodes.isEmpty()) {
            return;
        }
        SimulatedNode node = nodes.get(random.nextInt(nodes.size()));
        ReadLevel level = Draw.one(
                random,
                ReadLevel.atLeast(opened.lastIndex()),
                ReadLevel.boundedStaleness(callTimeout),
                ReadLevel.LOCAL,
                ReadLevel.LINEARIZABLE);
        long least = level.index() > 0 ? seen : 0;
        pending++;
        ReadLevel sent = opened.lastIndex() % 2 == 0 ? level : level.onCallingThread();
        cluster.query(node, cluster.systemUnderTest().queries().apply(random), sent, done -> {
            pending--;
            backoff.answered(done);
            if (done.outcome() == ClientRequest.Outcome.OK && done.position() < least) {
                cluster.observers()
                        .report(new Violation(
                                "Read Levels",
                                done + " returned a state with " + done.position() + " commands, although its session"
                                        + " had an answer from one with " + least));
            }
        });
    }
}
