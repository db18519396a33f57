package io.raftkit.system.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.error.RaftException;
import io.raftkit.fixtures.Leaders;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Performs steps. Until a slip, every start and command must succeed, and every wait must end. After one, the operator
 * goes on past refusals like a careless script, and gives up at a wait that the oracle finds rightly in vain.
 */
final class Operator {
    /** Ends a procedure that cannot go on after a slip. */
    private static final class Stuck extends RuntimeException {
        private static final long serialVersionUID = 1;

        Stuck(String awaited) {
            super(awaited);
        }
    }

    private final Site site;
    private final Oracle oracle;
    private boolean hasSlipped;

    Operator(Site site) {
        this.site = site;
        this.oracle = new Oracle(site);
    }

    Site site() {
        return site;
    }

    Oracle oracle() {
        return oracle;
    }

    boolean hasSlipped() {
        return hasSlipped;
    }

    void slip() {
        hasSlipped = true;
    }

    void takeCare() {
        hasSlipped = false;
    }

    /** Returns whether the last step was reached. */
    boolean perform(List<Step> steps) throws IOException {
        try {
            for (Step step : steps) {
                site.note("  " + step);
                step.perform();
            }
            return true;
        } catch (Stuck e) {
            site.note("  give up waiting until " + e.getMessage());
            return false;
        }
    }

    void start(Server server, Flags flags) throws IOException {
        boolean hasBegun = !oracle.acknowledged().isEmpty();
        server.start(hasBegun && site.setup().neverBootstraps() ? flags.neverBootstrap() : flags);
        server.refusal().ifPresent(cause -> refused(server.describe()));
    }

    /** The flags of the last start; a new server joins. */
    Flags usualFlags(Server server) {
        return server.usedFlags().isEmpty() ? Flags.join(site.others(server)) : server.flags();
    }

    void refused(String refusal) {
        site.note("    " + refusal);
        if (!hasSlipped) {
            throw new AssertionError("without a slip, " + refusal);
        }
    }

    void await(String what, BooleanSupplier condition) {
        if (hasSlipped) {
            awaitAfterSlip(what, condition);
        } else {
            Oracle.await(what, () -> {
                site.members().forEach(server -> server.refusal().ifPresent(cause -> refused(server.describe())));
                return condition.getAsBoolean();
            });
        }
    }

    private void awaitAfterSlip(String what, BooleanSupplier condition) {
        long end = System.nanoTime() + Server.ELECTION_TIMEOUT.multipliedBy(4).toNanos();
        Oracle.await(what, () -> condition.getAsBoolean() || System.nanoTime() - end > 0);
        if (!condition.getAsBoolean()) {
            oracle.requireSafeOrNamed();
            if (!condition.getAsBoolean()) {
                throw new Stuck(what);
            }
        }
    }

    /** Waits for a leader that serves all acknowledged writes. */
    Server leader() {
        AtomicReference<Server> leader = new AtomicReference<>();
        await("a leader serves all writes", () -> {
            site.running().stream()
                    .filter(server -> server.node().status().isLeader() && oracle.servesAll(server))
                    .findFirst()
                    .ifPresent(leader::set);
            return leader.get() != null;
        });
        return leader.get();
    }

    void awaitVote(Server server) {
        await(
                server + " serves and votes",
                () -> server.isReady()
                        && server.configuration().isVoter(server.id())
                        && server.node().status().commitIndex()
                                >= server.node().status().configurationIndex()
                        && server.served().isPresent());
    }

    /** Lets clients write until so many writes are acknowledged. */
    void write(int count) {
        int wanted = oracle.acknowledged().size() + count;
        long end = System.nanoTime() + Oracle.LIMIT.toNanos();
        while (oracle.acknowledged().size() < wanted) {
            assertThat(end - System.nanoTime())
                    .as("the time left for a leader that serves to acknowledge writes")
                    .isPositive();
            writeThrough(leader(), count);
        }
    }

    /** Sends new rows at once, and records those that are acknowledged. */
    void writeThrough(Server server, int count) {
        Stream.generate(oracle::newKey)
                .limit(count)
                .collect(Collectors.toMap(key -> key, server::write))
                .forEach((key, isAcknowledged) -> {
                    if (isAcknowledged.join()) {
                        oracle.acknowledge(key);
                    }
                });
    }

    /** For an action by the API, which refuses with an exception. */
    Step.Action refusable(Step.Action action) {
        return server -> {
            try {
                action.on(server);
            } catch (IOException | RaftException e) {
                refused("the call has failed: " + e);
            }
        };
    }

    /** Runs a command that needs no cluster, and returns whether it has succeeded. */
    boolean run(String command, Object... arguments) {
        Exit exit = site.raftkit(command, arguments);
        if (!exit.isSuccess()) {
            failed(command, exit);
        }
        return exit.isSuccess();
    }

    /** Sends a command to a server, again if the leader has changed meanwhile. Returns whether it has succeeded. */
    boolean ask(Server server, String command, Object... arguments) {
        while (true) {
            RaftNode leader = leader().node();
            long term = leader.status().term();
            await(server + " runs", server::isRunning);
            Exit exit = site.raftkit(command + " " + server.option(), arguments);
            if (exit.isSuccess()) {
                return true;
            }
            if (hasSlipped || Leaders.stillLeads(leader, term)) {
                failed(command, exit);
                return false;
            }
        }
    }

    /** Repeats a change of members until it shows, as the manual does: a leader refuses one during another. */
    void change(Predicate<Server> isDoneAtLeader, String command, Object... arguments) {
        int attempts = hasSlipped ? 3 : 20;
        for (int attempt = 1; attempt <= attempts; attempt++) {
            Exit exit = site.raftkit(command + " " + leader().option(), arguments);
            if (exit.isSuccess() || isDoneAtLeader.test(leader())) {
                return;
            }
            if (attempt == attempts) {
                failed(command, exit);
            }
        }
    }

    private void failed(String command, Exit exit) {
        refused("raftkit " + command + " has failed: " + exit.summary());
    }
}
