package io.raftkit.system.mistakes;

import io.raftkit.model.Risk;
import io.raftkit.snapshot.SnapshotArchive;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The procedures that keep a cluster: see OPERATIONS.md, MEMBERS.md and SNAPSHOTS.md. */
final class Maintenance {

    /** Members compare runs of so many entries, but not the run in which they have restored their state. */
    private static final int COMPARED_RUN = 256;

    private Maintenance() {}

    static void rollingRestart(Plan plan, Operator operator) {
        plan.members().forEach(server -> plan.stop(server).write().start(server).awaitVote(server));
    }

    static void restartAll(Plan plan, Operator operator) {
        plan.write();
        plan.members().forEach(plan::stop);
        plan.members().forEach(plan::start);
    }

    static void replaceServer(Plan plan, Operator operator) {
        Server old = plan.anyMember();
        Server next = operator.site().newServer();
        operator.site().replace(old, next);
        plan.stop(old).write().join(next).action("replace %s by " + next, old, leaving -> {
            // The command has no time limit for this.
            operator.await(
                    next + " votes",
                    () -> next.isReady()
                            && plan.others(next).stream()
                                    .anyMatch(other -> other.isRunning()
                                            && other.configuration().isVoter(next.id())));
            operator.change(
                    leader -> !leader.configuration().concerns(leaving.id()),
                    "member replace",
                    leaving,
                    next,
                    next.endpoint().address());
        });
    }

    static void lostDisk(Plan plan, Operator operator) {
        Server server = plan.anyMember();
        plan.empty(server).write().startWithAll(server).readmit(server).awaitVote(server);
    }

    /** A cluster has grown from one server, whose flags still list only itself. */
    static void founderLosesDisk(Plan plan, Operator operator) {
        Server founder = plan.members().get(0);
        plan.empty(founder).startAlone(founder).judge();
        plan.empty(founder).startWithAll(founder).readmit(founder).awaitVote(founder);
    }

    static void failingSnapshots(Plan plan, Operator operator) {
        Server server = plan.anyMember();
        plan.action(
                "deploy code whose snapshots fail on %s",
                server, each -> each.application().failSnapshots());
        plan.write()
                .event(
                        "snapshots are tried at %s",
                        server, each -> {
                            for (int i = 0; i < Oracle.LASTING_FAILURES && each.isRunning(); i++) {
                                operator.write(1);
                                operator.site().raftkit("snapshot take", each.option());
                            }
                        });
        plan.judge()
                .stop(server)
                .action(
                        "correct the code of %s",
                        server, each -> each.application().correct());
        plan.start(server).awaitVote(server).takeSnapshot(server);
    }

    /** The older snapshot and the log have all writes, so a refusal is not enough. */
    static void damagedSnapshot(Plan plan, Operator operator) {
        Server server = plan.anyMember();
        plan.takeSnapshot(server).write().takeSnapshot(server);
        plan.event(
                "%s stops, and a bit flips in its newest snapshot",
                server, each -> {
                    each.stop();
                    Optional<Path> newest =
                            SnapshotArchive.newest(each.disk().path().resolve("snapshots"));
                    if (newest.isPresent()) {
                        Disk.flip(newest.get(), Files.size(newest.get()) * 3 / 4);
                    }
                });
        plan.start(server)
                .awaitVote(server)
                .event(
                        "%s must name the damage",
                        server, each -> operator.await(each + " names the damage", () -> each.names(Risk.Kind.DAMAGE)));
        plan.takeSnapshot(server)
                .stop(server)
                .action(
                        "delete the damaged files of %s",
                        server, each -> {
                            if (!each.disk().clearDamaged()) {
                                operator.refused(each + " has set nothing aside");
                            }
                        });
        plan.start(server);
    }

    /** The peers have all writes, so a refusal is not enough. Afterwards, the disk is replaced. */
    static void damagedState(Plan plan, Operator operator) {
        Server server = plan.anyMember();
        plan.write()
                .event(
                        "%s stops, and a file of its state is damaged",
                        server, each -> {
                            each.stop();
                            operator.site().note("    " + each.disk().damage("state", plan.dice()));
                        });
        plan.start(server).write().awaitVote(server).judge();
        plan.empty(server).startWithAll(server).readmit(server).awaitVote(server);
    }

    /** All machines start before their disks are mounted. */
    static void missingMounts(Plan plan, Operator operator) {
        Path aside = operator.site().newPath("unmounted");
        plan.members()
                .forEach(server -> plan.event(
                        "%s stops, and loses its mount",
                        server, each -> {
                            each.stop();
                            each.disk().unmount(aside.resolve(each.toString()));
                        }));
        plan.members().forEach(plan::startWithAll);
        plan.judge();
        for (Server server : plan.members()) {
            plan.action(
                    "stop %s, and mount its disk",
                    server, each -> {
                        each.stop();
                        each.disk().mount(aside.resolve(each.toString()));
                    });
            plan.start(server);
        }
    }

    static void differingReplica(Plan plan, Operator operator) {
        Server server = plan.anyMember();
        plan.event(
                "%s computes wrong rows, until it is outvoted",
                server, each -> {
                    plan.members().forEach(operator::awaitVote);
                    operator.write(COMPARED_RUN);
                    plan.members().forEach(operator::awaitVote);
                    each.application().miscalculate();
                    Oracle.await(each + " is outvoted", () -> {
                        operator.writeThrough(plan.others(each).get(0), 1);
                        return each.isOutvoted();
                    });
                    each.application().correct();
                    if (!operator.site().setup().hasStateOnDisk()) {
                        // Unless a snapshot has the wrong rows, the restart repairs them, and no rebuild is needed.
                        each.node().snapshot().join();
                    }
                });
        plan.stop(server).start(server).judge();
        plan.action("rebuild %s", server, each -> operator.ask(each, "member rebuild", each))
                .awaitVote(server)
                .event(
                        "delete the copy of the state of %s",
                        server, each -> each.disk().deleteDisputedStates());
    }
}
