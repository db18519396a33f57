package io.raftkit.testkit.simulation.run;

import io.raftkit.testkit.history.Verdict;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.fault.CriticalEventDetector;
import io.raftkit.testkit.simulation.fault.GreyFailures;
import io.raftkit.testkit.simulation.fault.HardwareFaults;
import io.raftkit.testkit.simulation.fault.LeaseFaults;
import io.raftkit.testkit.simulation.fault.LeaseGrant;
import io.raftkit.testkit.simulation.fault.MembershipChurn;
import io.raftkit.testkit.simulation.fault.Nemesis;
import io.raftkit.testkit.simulation.fault.Relocations;
import io.raftkit.testkit.simulation.fault.StateTriggeredFaults;
import io.raftkit.testkit.simulation.fault.TransitionDetector;
import io.raftkit.testkit.simulation.fault.Upgrades;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * One run of a cluster in two phases. In the fault phase the oracles check safety: nothing bad happens. In the
 * {@linkplain LivenessPhase liveness phase} no new faults occur, and the cluster must make progress.
 */
public final class SimulationRun {
    private static final long MAX_EVENTS_PER_MINUTE = 10_000_000;
    private static final long MINUTE = 60_000_000_000L;

    private final SimulatedCluster cluster;
    private final RunPlan plan;
    private final Nemesis nemesis;
    private final Workload workload;
    private final GreyFailures grey;
    private final MembershipChurn churn;
    private final StateTriggeredFaults stateTriggered;
    private final StaleLeaderReads staleLeaderReads;
    private final HardwareFaults hardware;
    private final Relocations relocations;
    private final Upgrades upgrades;
    private final LeaseGrant leases;
    private final LeaseFaults leaseFaults;
    private final SplittableRandom random;
    private final @Nullable HistoryExpectation expectation;
    private final @Nullable ClientHistory history;

    /**
     * Prepares a run of a cluster that has not started. Each constructor called here draws from its own random stream,
     * and observers are notified in the order in which they are added: another order gives other runs for all seeds.
     *
     * @param expectation how to record and check the clients' history; null if the history is not needed
     */
    public SimulationRun(
            SimulatedCluster cluster, RunPlan plan, SplittableRandom random, @Nullable HistoryExpectation expectation) {
        this.cluster = cluster;
        this.plan = plan;
        this.random = random;
        this.nemesis = new Nemesis(cluster, plan.faults(), random.split());
        this.workload = new Workload(cluster, plan, random.split());
        this.grey = new GreyFailures(cluster, plan.grey(), nemesis, random.split());
        this.churn = new MembershipChurn(cluster, plan.churn(), plan.faults().downNanos(), random.split());
        this.stateTriggered = new StateTriggeredFaults(cluster, plan.stateTriggered(), nemesis, random.split());
        this.staleLeaderReads = new StaleLeaderReads(cluster, new SplittableRandom(cluster.seed()));
        this.hardware =
                new HardwareFaults(cluster, plan.hardware(), plan.faults().downNanos());
        this.relocations =
                new Relocations(cluster, plan.hardware().seed(), plan.faults().downNanos());
        this.upgrades = new Upgrades(
                cluster,
                plan.sessions().upgradeNanos(),
                plan.faults().downNanos(),
                new SplittableRandom(cluster.seed()).split());
        this.leases = new LeaseGrant(cluster, plan.hardware().leaseMillis());
        this.leaseFaults =
                new LeaseFaults(cluster, new SplittableRandom(~plan.hardware().seed()).split());
        boolean allowsLateMessages = plan.latestNanos() > 0;
        plan.pace().alternate(cluster.time(), faultPhaseEnd(), allowsLateMessages ? leaseFaults::calm : cluster::calm);
        cluster.observers().add(nemesis);
        cluster.observers().add(grey);
        cluster.observers().add(new TransitionDetector(node -> {
            grey.onTransition(node);
            churn.onTransition(node);
        }));
        cluster.observers().add(stateTriggered);
        cluster.observers().add(hardware);
        cluster.observers().add(leaseFaults);
        cluster.observers().add(new CriticalEventDetector(stateTriggered::onCriticalEvent));
        if (plan.readsAtStaleLeaders()) {
            cluster.observers().add(staleLeaderReads);
        }
        this.expectation = expectation;
        this.history = expectation == null ? null : new ClientHistory(expectation.vocabulary(), cluster.time());
        if (history != null) {
            cluster.observers().add(history);
        }
        cluster.extension().begin(cluster, faultPhaseEnd());
    }

    public SimulatedCluster cluster() {
        return cluster;
    }

    public RunPlan plan() {
        return plan;
    }

    /** Virtual time at which the fault phase ends. */
    public long faultPhaseEnd() {
        return plan.durationNanos() + plan.stateTriggered().extraNanos();
    }

    /**
     * Runs both phases, then checks the history of the clients if the user gave a model.
     *
     * @throws io.raftkit.testkit.simulation.cluster.SimulationFailure if a property is violated
     */
    public void run() {
        try {
            cluster.start();
            cluster.run(faultPhaseEnd(), () -> requireProgress(cluster));
            runLivenessPhase();
        } finally {
            if (expectation != null && history != null) {
                expectation.histories().accept(history.history());
            }
        }
        checkHistory();
    }

    /** Runs up to this virtual time; if that is after {@link #faultPhaseEnd()}, runs both phases to their end. */
    public void runAtMost(long nanos) {
        cluster.start();
        cluster.run(Math.min(nanos, faultPhaseEnd()), () -> requireProgress(cluster));
        if (nanos > faultPhaseEnd()) {
            runLivenessPhase();
            checkHistory();
        }
    }

    private void runLivenessPhase() {
        nemesis.stop();
        grey.stop();
        churn.stop();
        stateTriggered.stop();
        staleLeaderReads.stop();
        hardware.stop();
        relocations.stop();
        upgrades.stop();
        leases.stop();
        leaseFaults.stop();
        cluster.endFaults();
        cluster.note("all faults end: the cluster must make progress from now on");
        cluster.extension().afterFaults(workload::stop);
        new LivenessPhase(cluster, workload, livenessCore(), plan.latestNanos(), random).run();
        cluster.extension().finish();
    }

    private LivenessCore livenessCore() {
        return plan.hardware().coreOnly()
                ? LivenessCore.some(
                        cluster, new SplittableRandom(~plan.hardware().seed()))
                : LivenessCore.all(cluster);
    }

    private void checkHistory() {
        if (expectation != null && history != null && expectation.model() != null) {
            Verdict verdict = history.check(expectation.model());
            if (!verdict.isLinearizable()) {
                throw cluster.failure("Linearizability of Answers", verdict.toString(), null);
            }
        }
    }

    /**
     * Detects a livelock: throws if too many events ran in little virtual time.
     *
     * @return always false, so that it can serve as the condition that ends {@link SimulatedCluster#run}
     */
    public static boolean requireProgress(SimulatedCluster cluster) {
        long max = MAX_EVENTS_PER_MINUTE * (1 + cluster.time().now() / MINUTE);
        if (cluster.time().events() > max) {
            throw cluster.failure(
                    "Progress",
                    "livelock: more than " + max + " events ran in "
                            + cluster.time().now() / 1_000_000_000 + " s of virtual time",
                    null);
        }
        return false;
    }
}
