package io.raftkit.testkit.upgrade.run;

import static io.raftkit.testkit.upgrade.run.Servers.FOUNDERS;

import io.raftkit.RaftNode;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.testkit.upgrade.run.Server.Deployment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs one upgrade {@link Scenario}. Clients send commands during each step, and the replicas are compared after it.
 */
public final class UpgradeRun {
    private static final List<NodeId> MAJORITY = FOUNDERS.subList(0, 2);
    private static final NodeId LAST = FOUNDERS.get(2);
    private static final NodeId NEWCOMER = NodeId.of("n4");
    private static final int QUERIES = 50;
    private static final int RECORDED_COMMANDS = 100;
    private static final int MAX_PAUSE_MILLIS = 80;
    private static final int COMMANDS_PER_FAULT = 4;
    private static final Duration DECLARING = Duration.ofSeconds(1);
    private static final int SKIPS_PER_STEP = 30;
    private static final Duration FIRING = Duration.ofMillis(40);
    private static final long MAX_SKIP_MILLIS = Duration.ofDays(400).toMillis();

    /**
     * The outcome of a run in which no data was harmed.
     *
     * @param refusal why the new version refused the upgrade; null if the scenario was completed. After a refusal, the
     *     old version has run again with all data, unless only a sample of it exists, or a fault has let
     *     the new version become active
     */
    public record Ending(Journal journal, @Nullable AssertionError refusal) {
        public void requireAccepted() {
            if (refusal != null) {
                throw refusal;
            }
        }
    }

    private final String title;
    private final Conditions conditions;
    private final Deployment before;
    private final Deployment after;
    private final SplittableRandom random;
    private final Journal journal;
    private final Servers servers;
    private final Set<Bytes> oldQueries = new TreeSet<>();
    private final Set<Bytes> newQueries = new TreeSet<>();
    private final List<String> steps = new ArrayList<>();
    private boolean isUpgraded;
    private boolean wasEverAnswered;
    private @Nullable RuntimeException queryFailure;

    /** The last applied entry at the latest start of the scenario. Restarts after crashes do not count. */
    private long lastOldIndex;

    private UpgradeRun(String name, Version before, Version after, Conditions conditions) {
        this.title = name + " (" + conditions + ")";
        this.conditions = conditions;
        this.before = new Deployment(before, false, false);
        this.after = new Deployment(after, true, false);
        this.random = new SplittableRandom(31 * conditions.seed() + title.hashCode());
        this.journal = new Journal(conditions.compared());
        this.servers = new Servers(random.split(), conditions.hasSnapshots(), journal);
        for (int i = 0; i < QUERIES; i++) {
            oldQueries.add(before.queries().apply(random));
            newQueries.add(after.queries().apply(random));
        }
    }

    /**
     * Plays a scenario, and throws an {@link AssertionError} for any failure but a {@link Refusal} of the upgrade,
     * which is returned in the result.
     */
    public static Ending play(Scenario scenario, Version before, Version after, Conditions conditions) {
        String name = scenario.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        UpgradeRun run = new UpgradeRun(name, before, after, conditions);
        return run.attempt(() -> run.follow(scenario), run::retreat);
    }

    /**
     * Starts a version on recorded data, and throws an {@link AssertionError} for any failure but a {@link Refusal} of
     * the upgrade, which is returned in the result.
     */
    public static Ending play(Sample sample, Version after, Conditions conditions) {
        UpgradeRun run = new UpgradeRun("upgrade from the sample", sample.clients(), after, conditions);
        return run.attempt(() -> run.resume(sample), () -> {});
    }

    /** Runs a cluster of one version, takes a snapshot in the middle of its log, and returns the recording. */
    public static Sample record(Version version) {
        UpgradeRun run = new UpgradeRun(
                "recording",
                version,
                version,
                new Conditions(0, RECORDED_COMMANDS, false, false, false, bytes -> bytes));
        run.attempt(() -> run.begin(true), () -> {}).requireAccepted();
        return Sample.of(version.number(), run.servers, run.journal);
    }

    private Ending attempt(Runnable scenario, Runnable afterRefusal) {
        try (servers) {
            try {
                scenario.run();
                requireAnswer(wasEverAnswered);
                return new Ending(journal, null);
            } catch (Refusal e) {
                AssertionError refusal = report(e);
                steps.add("go back, because " + e.getMessage());
                afterRefusal.run();
                return new Ending(journal, refusal);
            }
        } catch (AssertionError e) {
            throw report(e);
        }
    }

    private AssertionError report(Throwable failure) {
        return new AssertionError(
                title + ": " + failure.getMessage() + "\nSteps:\n  " + String.join("\n  ", steps), failure.getCause());
    }

    private void follow(Scenario scenario) {
        begin(conditions.hasSnapshots());
        switch (scenario) {
            case ROLLING_UPGRADE -> {
                roll(FOUNDERS, after);
                finish();
                roll(FOUNDERS, after);
            }
            case LAGGING_MEMBER -> {
                roll(MAJORITY, after);
                lag(before);
                lag(after);
                finish();
            }
            case NEW_MEMBER -> {
                roll(FOUNDERS, after);
                finish();
                join(NEWCOMER, after);
            }
            case FULL_RESTART -> {
                restartAll();
                finish();
                snapshotIfWanted();
                restartAll();
            }
            case ROLLBACK -> rollBack(MAJORITY, after);
            case HELD_ROLLBACK -> rollBack(FOUNDERS, new Deployment(after.version(), true, true));
        }
    }

    /**
     * Starts the new version on the data of a sample. At first only two of the three members start, so the recorded
     * version stays active.
     */
    private void resume(Sample sample) {
        sample.fill(servers, journal, conditions.hasSnapshots());
        servers.skipTo(sample.log().getLast().timestamp());
        journal.answers().forEach(answer -> oldQueries.add(answer.query()));
        MAJORITY.forEach(id -> start(id, after));
        compare();
        lag(after);
        finish();
        join(NEWCOMER, after);
        roll(FOUNDERS, after);
    }

    private void begin(boolean takesSnapshot) {
        FOUNDERS.forEach(id -> start(id, before));
        servers.settle();
        // Before the first command, let the nodes announce their application version and take the resulting snapshot.
        servers.pass(DECLARING);
        requireServed(before);
        if (takesSnapshot) {
            snapshot();
        }
        requireServed(before);
    }

    private void finish() {
        steps.add("wait for the " + after);
        if (!servers.reach(() -> servers.running().stream().allMatch(Server::isInForce))) {
            throw new Refusal("the " + after + " does not become active:" + servers.problems(), null);
        }
        isUpgraded = true;
        servers.settle();
        requireServed(after);
    }

    private void roll(List<NodeId> ids, Deployment deployment) {
        for (NodeId id : ids) {
            stop(id);
            flow(conditions.commands() / 2);
            join(id, deployment);
            snapshotIfWanted();
        }
    }

    private void rollBack(List<NodeId> ids, Deployment deployment) {
        roll(ids, deployment);
        roll(ids, before);
        requireOldVersionServed();
    }

    private void lag(Deployment deployment) {
        stop(LAST);
        compare();
        flow(conditions.commands());
        compare();
        snapshotIfWanted();
        join(LAST, deployment);
    }

    private void join(NodeId id, Deployment deployment) {
        start(id, deployment);
        flow(conditions.commands());
        compare();
    }

    private void restartAll() {
        FOUNDERS.forEach(this::stop);
        FOUNDERS.forEach(id -> start(id, after));
        if (!conditions.hasFaults()) {
            compare(); // the answers must equal those before the restart
        }
        flow(conditions.hasFaults() ? 4 * conditions.commands() : conditions.commands());
        compare();
    }

    /** Rolls all nodes back after the new version has refused the upgrade, and requires that the old version works. */
    private void retreat() {
        if (conditions.hasFaults() && hasFailedDuringActivation()) {
            return;
        }
        servers.deployed().forEach((id, deployment) -> {
            servers.network().connect(id);
            if (deployment.isNew()) {
                stop(id);
            }
            start(id, before);
        });
        compare();
        requireOldVersionServed();
    }

    /**
     * Whether a new command has stopped a node that had replayed its log and declared the new version, and the version
     * was activated right after that command. Only a corrected build of the new version can continue then.
     */
    private boolean hasFailedDuringActivation() {
        List<RaftNode> nodes = servers.running().stream().map(Server::node).toList();
        List<RaftNode> failed =
                nodes.stream().filter(node -> node.failure().isPresent()).toList();
        return !isUpgraded
                && !failed.isEmpty()
                && failed.stream().allMatch(node -> node.status().lastApplied() > lastOldIndex)
                && nodes.stream()
                        .anyMatch(node -> node.status().configuration().levels().application()
                                > before.version().number());
    }

    /**
     * Requires that the cluster applies the old version's commands after a rollback. Waits first, because a member
     * counts as upgraded until it has declared its old version to the cluster. If a fault loses that declaration, the
     * member repeats it after the request timeout.
     */
    private void requireOldVersionServed() {
        servers.pass(
                conditions.hasFaults() ? RaftConfig.DEFAULTS.requestTimeout().plus(DECLARING) : DECLARING);
        servers.settle();
        requireServed(before);
    }

    private void start(NodeId id, Deployment deployment) {
        steps.add("start " + Server.name(id, deployment));
        lastOldIndex = journal.lastIndex();
        servers.start(id, deployment);
    }

    private void stop(NodeId id) {
        steps.add("stop " + id);
        servers.stop(id);
    }

    private void snapshotIfWanted() {
        if (conditions.hasSnapshots()) {
            snapshot();
        }
    }

    private void snapshot() {
        steps.add("take snapshots");
        for (Server server : servers.running()) {
            servers.failureOf("a snapshot at " + server, server.node().snapshot())
                    // A version that removes a field or state machine takes no snapshots until the upgrade is complete.
                    .filter(cause -> isUpgraded || !cause.toString().contains("Snapshots and backups resume"))
                    .ifPresent(cause -> server.deployment().fail(server + " cannot take a snapshot", cause));
        }
        compare();
    }

    /**
     * Sends commands to random nodes without waiting for results: some are refused or lost. They are the old version's
     * until the upgrade is complete, mixed with the new version's if {@code sendsEarly} is set and a node runs it.
     * Injects faults if {@code hasFaults} is set.
     */
    private void flow(int commands) {
        List<Server> up = servers.running();
        boolean hasNewClients = conditions.sendsEarly()
                && up.stream().anyMatch(server -> server.deployment().isNew());
        for (int i = 0; i < commands; i++) {
            Deployment client = isUpgraded || (hasNewClients && random.nextBoolean()) ? after : before;
            var _ = send(any(servers.running()), client.version().commands().apply(random));
            servers.pass(Duration.ofMillis(random.nextInt(MAX_PAUSE_MILLIS)));
            if (i == commands / 2) {
                fireTimers();
            }
            if (conditions.hasFaults() && random.nextInt(COMMANDS_PER_FAULT) == 0) {
                disturb(any(up));
            }
        }
        up.forEach(server -> servers.network().connect(server.node().id()));
    }

    /**
     * Skips from one deadline to the next, because one long skip would leave a periodic timer with a backlog. Called in
     * the middle of a step, so that the remaining commands set timers for the next snapshot or restart.
     */
    private void fireTimers() {
        long limit = servers.timeOfLog() + MAX_SKIP_MILLIS;
        long skipped = 0;
        try {
            for (int i = 0; i < SKIPS_PER_STEP && journal.nextDeadline() <= limit; i++) {
                skipped += servers.skipTo(journal.nextDeadline());
                servers.pass(FIRING);
            }
        } finally { // the report of a failure needs this step
            if (skipped > 0) {
                steps.add("skip " + skipped + " ms, so that timers fire");
            }
        }
    }

    private void disturb(Server server) {
        NodeId id = server.node().id();
        Duration time = Duration.ofMillis(1L << random.nextInt(13));
        if (random.nextBoolean()) {
            steps.add("crash " + id + " for " + time.toMillis() + " ms");
            servers.crash(id);
            servers.pass(time);
            servers.network().connect(id);
            servers.start(id, server.deployment());
        } else {
            steps.add("cut off " + id);
            servers.running()
                    .forEach(each -> servers.network().connect(each.node().id()));
            servers.network().disconnect(id);
            servers.pass(time);
        }
    }

    /**
     * Sends commands of the version that all nodes run, and then compares the replicas. Fails if a node rejects a valid
     * command as invalid, or if no command is applied.
     */
    private void requireServed(Deployment client) {
        steps.add("send commands of the " + client);
        int applied = 0;
        Throwable lastFailure = null;
        for (int i = 0; i < conditions.commands(); i++) {
            Server server = any(servers.running());
            Bytes command = client.version().commands().apply(random);
            Optional<Throwable> failure = servers.failureOf("a result at " + server, send(server, command));
            lastFailure = failure.orElse(null);
            if (failure.isEmpty()) {
                applied++;
            } else if (failure.get() instanceof InvalidRequestException && server.isValid(command)) {
                throw new AssertionError(server + " refuses its own command " + Journal.show(command) + ": "
                        + failure.get().getMessage());
            }
            if (i == conditions.commands() / 2) {
                fireTimers();
            }
        }
        if (applied == 0) {
            throw noneIsValid("no command of the " + client + " was applied", lastFailure);
        }
        compare();
    }

    private CompletableFuture<Bytes> send(Server server, Bytes command) {
        return random.nextBoolean() ? server.node().propose(command) : server.proposeInSession(command);
    }

    private Server any(List<Server> some) {
        return some.get(random.nextInt(some.size()));
    }

    private void compare() {
        servers.settle();
        for (Server server : servers.running()) {
            oldQueries.forEach(query -> ask(server, query));
            if (isUpgraded && server.deployment().isNew()) {
                newQueries.forEach(query -> ask(server, query));
            }
        }
        journal.requireAgreement();
        boolean isAnswered =
                journal.answers().stream().anyMatch(answer -> !answer.outputs().isEmpty());
        wasEverAnswered |= isAnswered;
        requireAnswer(isAnswered || journal.hasHadTimers()); // all queried entries may have expired
    }

    private void ask(Server server, Bytes query) {
        journal.add(server.answer(query, failure -> queryFailure = failure));
    }

    private void requireAnswer(boolean isAnswered) {
        if (!isAnswered) {
            throw noneIsValid("every query fails, so states cannot be compared", queryFailure);
        }
    }

    private static AssertionError noneIsValid(String finding, @Nullable Throwable last) {
        String example = last == null ? "" : ". The last one failed with: " + Refusal.explain(last);
        return new AssertionError(finding + ": draw valid ones" + example, last);
    }
}
