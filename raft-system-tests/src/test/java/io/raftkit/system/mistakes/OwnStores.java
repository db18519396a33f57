package io.raftkit.system.mistakes;

import io.raftkit.error.StorageException;
import io.raftkit.examples.jdbc.Sqlite;
import io.raftkit.model.GroupId;
import io.raftkit.recovery.Stores;
import io.raftkit.server.RaftServer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** The procedures with log and snapshots in SQLite: see STORAGE.md. They end with the default stores. */
final class OwnStores {
    private OwnStores() {}

    static void moveThereAndBack(Plan plan, Operator operator) {
        plan.members().forEach(server -> move(server, true, plan, operator));
        plan.tryOut(plan.backUp(plan.anyMember()));
        plan.members().forEach(server -> move(server, false, plan, operator));
    }

    static void restore(Plan plan, Operator operator) {
        Backup backup = plan.backUp(plan.anyMember());
        Flags all = Flags.members(plan.members());
        plan.event("the backup is chosen", backup::choose);
        plan.members().forEach(plan::empty);
        for (Server server : plan.members()) {
            plan.event("%s gets code with SQLite", server, each -> each.useSqlite(true));
            plan.add(Step.action(
                            "restore on %s with its builder",
                            server,
                            operator.refusable(each -> each.builder(all).restore(backup.file(), (done, total) -> {})))
                    .orByMistake(
                            "restore on %s with the command line",
                            each -> Recoveries.restoreAmongAll(operator, backup, each)
                                    .perform()));
            plan.startWithAll(server);
        }
        plan.members().forEach(plan::awaitVote);
        plan.members().forEach(server -> move(server, false, plan, operator));
    }

    private static void move(Server server, boolean toSqlite, Plan plan, Operator operator) {
        String target = toSqlite ? "SQLite" : "the default stores";
        int openings = 1 + plan.dice().below(3);
        plan.stop(server).write();
        plan.add(Step.action(
                        "move %s to " + target,
                        server,
                        operator.refusable(each -> move(each, toSqlite, Integer.MAX_VALUE)))
                .orByMistake(
                        "move %s in the wrong direction",
                        operator.refusable(each -> move(each, !toSqlite, Integer.MAX_VALUE)))
                .orByMistake(
                        "move %s, and be interrupted", operator.refusable(each -> move(each, toSqlite, openings))));
        plan.action("configure %s for " + target, server, each -> each.useSqlite(toSqlite));
        plan.start(server).awaitVote(server);
    }

    /** The move fails after it has opened so many stores of SQLite. */
    private static void move(Server server, boolean toSqlite, int openings) {
        AtomicInteger left = new AtomicInteger(openings);
        Supplier<Path> directory = () -> {
            if (left.getAndDecrement() <= 0) {
                throw new StorageException("the move is interrupted");
            }
            return server.disk().path();
        };
        Stores files = RaftServer.storesIn(server.disk().path());
        Stores sqlite = Stores.of(() -> Sqlite.log(directory.get()), () -> Sqlite.snapshots(directory.get()));
        (toSqlite ? files : sqlite).moveTo(toSqlite ? sqlite : files, GroupId.DEFAULT, server.id());
    }
}
