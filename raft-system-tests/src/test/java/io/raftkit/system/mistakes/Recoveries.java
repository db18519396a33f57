package io.raftkit.system.mistakes;

import java.nio.file.Path;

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
}
