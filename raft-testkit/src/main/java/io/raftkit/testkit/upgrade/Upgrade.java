package io.raftkit.testkit.upgrade;

import io.raftkit.model.Bytes;
import io.raftkit.testkit.upgrade.run.Conditions;
import io.raftkit.testkit.upgrade.run.Sample;
import io.raftkit.testkit.upgrade.run.Scenario;
import io.raftkit.testkit.upgrade.run.UpgradeRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Tests the upgrade of an application with three nodes in virtual time, while clients send commands: a rolling upgrade,
 * a lagging member, a new member, a restart of all nodes, and rollbacks. Each runs with snapshots and clean stops, and
 * again without either, so that the new version replays the log.
 *
 * <pre>{@code
 * Upgrade.of(
 *         Application.of(1, OldBank.PROTOCOL, OldBank::new).commands(this::oldCommand).queries(this::account),
 *         Application.of(2, Bank.PROTOCOL, Bank::new).commands(this::command).queries(this::account))
 *     .run();
 * }</pre>
 *
 * <p>Each entry must have the same result and events at every node, in both versions and in every replay, and each
 * query the same answer after the same entry. The new version may add timers, but must keep the times of the old
 * ones. No node may stop, and the new version must become active.
 *
 * <p>In each step, the time of the log skips to the next 30 deadlines within 400 days, so that timers fire. A timer
 * with a short period can therefore keep a much later one from firing.
 */
public final class Upgrade {
    private static final int COMMANDS_PER_STEP = 20;

    private final Consumer<Conditions> scenarios;
    private long seed;
    private boolean sendsEarly = true;
    private UnaryOperator<Bytes> compared = bytes -> bytes;

    private Upgrade(Consumer<Conditions> scenarios) {
        this.scenarios = scenarios;
    }

    /** The upgrade from one version to another. Their numbers may be equal. */
    public static Upgrade of(Application<?, ?> before, Application<?, ?> after) {
        requireOrder(before.version().number(), after);
        return new Upgrade(conditions -> {
            for (Scenario scenario : Scenario.values()) {
                UpgradeRun.play(scenario, before.version(), after.version(), conditions)
                        .requireAccepted();
            }
        });
    }

    /**
     * The upgrade from a version of which only a sample, the file that {@link Application#record} wrote, is left. The
     * new version starts on its data, beside a lagging and a new member, and must repeat its results and answers. A
     * sample cannot show whether the old version reads the new one's snapshots, so no rollback is tested.
     *
     * @throws IOException if the file is missing or damaged
     */
    public static Upgrade of(Path sample, Application<?, ?> after) throws IOException {
        Sample recorded = Sample.readFrom(sample);
        requireOrder(recorded.version(), after);
        return new Upgrade(conditions ->
                UpgradeRun.play(recorded, after.version(), conditions).requireAccepted());
    }

    private static void requireOrder(int before, Application<?, ?> after) {
        if (after.version().number() < before) {
            throw new IllegalArgumentException("version " + after.version().number() + " cannot follow version "
                    + before + ": pass the old version first");
        }
    }

    /** Chooses other requests and another timing; 0 by default. */
    public Upgrade seed(long value) {
        seed = value;
        return this;
    }

    /**
     * Sends the new version's commands only once all members run it and the cluster has activated it. By default, they
     * begin as soon as one node runs it, and the cluster must refuse those that an old node cannot apply.
     */
    public Upgrade newCommandsAfterwards() {
        sendsEarly = false;
        return this;
    }

    /**
     * Compares only a part of each result, event and answer, for example without a field that the new version adds.
     * The function gets the bytes of both versions, as their state machines return them: a typed result or answer
     * begins with a status byte.
     */
    public Upgrade comparing(UnaryOperator<Bytes> part) {
        compared = part;
        return this;
    }

    /**
     * Runs all scenarios.
     *
     * @throws AssertionError at the first failure, with the scenario and its steps
     */
    public void run() {
        scenarios.accept(new Conditions(seed, COMMANDS_PER_STEP, false, false, sendsEarly, compared));
        scenarios.accept(new Conditions(seed, COMMANDS_PER_STEP, true, false, sendsEarly, compared));
    }
}
