package io.raftkit.system.mistakes;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/** The procedures that save data, or begin a new cluster with it: see RECOVERY.md. */
final class Recoveries {
    private Recoveries() {}

    static void export(Plan plan, Operator operator) {
        Server server = plan.anyMember();
        Backup backup = new Backup(operator);
        plan.write().stop(server).start(server).awaitVote(server);
        plan.action(
                "take a snapshot at %s, and export it",
                server, each -> {
                    if (operator.ask(each, "snapshot take")
                            && operator.run(
                                    "snapshot export", "--data", each.disk().path(), "--file", backup.file())) {
                        backup.saved();
                    }
                });
        plan.tryOut(backup);
    }

    static void restore(Plan plan, Operator operator) {
        Server first = plan.anyMember();
        Backup backup = plan.backUp(plan.anyMember());
        plan.write().event("the writes after the backup are given up", backup::choose);
        plan.members().forEach(plan::empty);
        plan.add(Step.action("restore on %s", first, each -> restoreAlone(operator, backup.file(), each))
                .orByMistake(
                        "restore a truncated copy on %s", each -> restoreAlone(operator, backup.truncated(), each)));
        plan.growFrom(first);
    }

    private static void restoreAlone(Operator operator, Path file, Server server) {
        operator.run(
                "restore",
                file,
                "--id",
                server,
                "--addr",
                server.endpoint().address(),
                "--data",
                server.disk().path());
    }

    /** The survivor has every acknowledged write, so none may be lost. */
    static void recover(Plan plan, Operator operator) {
        Server survivor = plan.anyMember();
        plan.others(survivor).forEach(plan::empty);
        plan.stop(survivor);
        plan.add(Step.action(
                        "recover %s",
                        survivor,
                        each -> operator.run("recover --yes --data", each.disk().path()))
                .orByMistake(
                        "recover %s without --yes",
                        each -> operator.run("recover --data", each.disk().path())));
        plan.growFrom(survivor);
    }

    static void restoreOnAll(Plan plan, Operator operator) {
        Backup older = plan.backUp(plan.anyMember());
        Backup backup = plan.write().backUp(plan.anyMember());
        plan.write().event("the writes after the backup are given up", backup::choose);
        plan.members().forEach(plan::empty);
        for (Server server : plan.members()) {
            plan.add(restoreAmongAll(operator, backup, server)
                    .orByMistake(
                            "restore an older backup on %s",
                            each -> restoreAmongAll(operator, older, each).perform())
                    .orByMistake(
                            "restore on %s as the only member", each -> restoreAlone(operator, backup.file(), each)));
            plan.startWithAll(server);
        }
    }

    static Step restoreAmongAll(Operator operator, Backup backup, Server server) {
        String members = Flags.members(operator.site().members()).endpoints();
        return Step.action(
                "restore on %s with --members",
                server,
                each -> operator.run(
                        "restore",
                        backup.file(),
                        "--id",
                        each,
                        "--members",
                        members,
                        "--data",
                        each.disk().path()));
    }

    /** The acknowledged writes stand for the rows of a former database. */
    static void importRows(Plan plan, Operator operator) {
        Backup backup = new Backup(operator);
        plan.action(
                "make a backup of existing rows at %s",
                plan.anyMember(), operator.refusable(each -> {
                    each.application()
                            .importRows(
                                    operator.oracle().acknowledged(),
                                    operator.site().newPath("filled"),
                                    backup.file());
                    backup.saved();
                }));
        plan.members().forEach(plan::empty);
        plan.members()
                .forEach(server ->
                        plan.add(restoreAmongAll(operator, backup, server)).startWithAll(server));
    }

    static void goBack(Plan plan, Operator operator) {
        Server first = plan.anyMember();
        Path next = operator.site().newPath("new");
        AtomicLong lastGood = new AtomicLong();
        plan.write()
                .event(
                        "a client deletes all rows through %s",
                        first, each -> {
                            operator.await(
                                    each + " has all writes",
                                    () -> operator.oracle().servesAll(each));
                            lastGood.set(each.node().status().lastIndex());
                            operator.await(
                                    "the rows are deleted",
                                    () -> each.write(Application.DELETE_ALL).join());
                        });
        plan.members().forEach(plan::stop);
        plan.action(
                "recover %s until the entry before",
                first,
                each -> operator.run(
                        "recover --yes --until",
                        lastGood,
                        "--data",
                        each.disk().path(),
                        "--into",
                        next.resolve(each.toString())));
        plan.action(
                "give %s its new directory",
                first, each -> {
                    each.stop();
                    each.disk().mount(next.resolve(each.toString()));
                });
        plan.others(first).forEach(plan::empty);
        plan.growFrom(first);
    }
}
