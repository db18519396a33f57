package io.raftkit.system.mistakes;

import io.raftkit.model.Member;
import io.raftkit.model.Risk;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Mends a cluster after slips as the manual says: each server with a problem gets an empty directory. */
final class Repair {
    private final Operator operator;
    private final Site site;
    private final Dice dice;

    Repair(Operator operator, Dice dice) {
        this.operator = operator;
        this.site = operator.site();
        this.dice = dice;
    }

    /** Returns false if no majority has the data any more, which the servers have then said. */
    boolean run() throws IOException {
        AtomicReference<Server> leader = new AtomicReference<>();
        Plan survey = new Plan(operator, dice);
        site.members().forEach(server -> server.application().correct());
        site.members().stream().filter(server -> !server.isRunning()).forEach(survey::start);
        survey.judge().event("find the leader", () -> leader.set(operator.leader()));
        return operator.perform(survey.steps()) && operator.perform(mend(leader.get()));
    }

    private List<Step> mend(Server leader) {
        Plan plan = new Plan(operator, dice);
        List<Server> outside = site.members().stream()
                .filter(server -> !takesPart(server, leader))
                .toList();
        List<Server> doubtful = site.members().stream()
                .filter(server -> !outside.contains(server) && isDoubtful(server))
                .toList();
        outside.forEach(plan::empty);
        if (doubtful.isEmpty()) {
            plan.event("from here on, every step must work", operator::takeCare);
        } else if (doubtful.stream().noneMatch(Server::mayHaveForgottenDifference)) {
            plan.tryOut(plan.backUp(doubtful.get(0)));
        }
        outside.forEach(server -> bringBack(server, plan));
        leader.configuration().members().stream()
                .map(Member::id)
                .filter(id -> site.members().stream().map(Server::id).noneMatch(id::equals))
                .forEach(id -> plan.event(
                        "remove " + id,
                        () -> operator.change(now -> !now.configuration().concerns(id), "member remove", id)));
        site.running().stream()
                .filter(server -> !site.members().contains(server))
                .forEach(plan::stop);
        for (Server server : doubtful) {
            plan.others(server).forEach(plan::awaitVote);
            bringBack(server, plan.empty(server));
        }
        for (Server server : site.members()) {
            plan.event(
                    "delete the copies of the state of %s",
                    server, each -> each.disk().deleteDisputedStates());
        }
        return plan.steps();
    }

    private static boolean takesPart(Server server, Server leader) {
        return server.isRunning()
                && server.cluster().equals(leader.cluster())
                && leader.configuration().concerns(server.id())
                && !Oracle.isExcluded(server);
    }

    private static boolean isDoubtful(Server server) {
        return server.disk().isSuspect()
                || server.usesSqlite()
                || server.isOutvoted()
                || Stream.of(Risk.Kind.DAMAGE, Risk.Kind.SNAPSHOTS_FAIL).anyMatch(server::names);
    }

    private void bringBack(Server server, Plan plan) {
        plan.event(
                "add %s, unless it is a member",
                server, each -> {
                    Predicate<Server> isMember =
                            leader -> leader.configuration().concerns(each.id());
                    if (!isMember.test(operator.leader())) {
                        operator.change(
                                isMember, "member add", each, each.endpoint().address());
                    }
                });
        plan.event("give %s the default stores", server, each -> each.useSqlite(false));
        plan.join(server).readmit(server).awaitVote(server);
    }
}
