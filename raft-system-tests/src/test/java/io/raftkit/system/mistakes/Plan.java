package io.raftkit.system.mistakes;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Collects the steps of a procedure, and has those that several procedures share. Nothing is performed yet. */
final class Plan {
    private final Operator operator;
    private final Site site;
    private final Dice dice;
    private final List<Step> steps = new ArrayList<>();

    Plan(Operator operator, Dice dice) {
        this.operator = operator;
        this.site = operator.site();
        this.dice = dice;
    }

    List<Step> steps() {
        return List.copyOf(steps);
    }

    Dice dice() {
        return dice;
    }

    List<Server> members() {
        return site.members();
    }

    List<Server> others(Server server) {
        return site.others(server);
    }

    Server anyMember() {
        return dice.oneOf(members());
    }

    Plan add(Step step) {
        steps.add(step);
        return this;
    }

    Plan action(String text, Server server, Step.Action action) {
        return add(Step.action(text, server, action));
    }

    Plan event(String text, Server server, Step.Action action) {
        return add(Step.event(text, server, action));
    }

    Plan event(String text, Runnable action) {
        return event(text, members().get(0), any -> action.run());
    }

    Plan write() {
        int count = 1 + dice.below(2 * Application.SNAPSHOT_ENTRIES);
        return event("clients write " + count + " rows", () -> operator.write(count));
    }

    Plan stop(Server server) {
        return action("stop %s", server, Server::stop);
    }

    Plan empty(Server server) {
        return action(
                "stop %s and empty its directory",
                server, each -> {
                    each.stop();
                    each.disk().empty();
                });
    }

    Plan start(Server server) {
        return start("start %s as before", server, operator::usualFlags);
    }

    Plan startAlone(Server server) {
        return start("start %s as the only member", server, Flags::alone);
    }

    Plan startWithAll(Server server) {
        return start(
                "start %s with the list of all members",
                server,
                each -> Flags.members(
                        Stream.concat(Stream.of(each), others(each).stream()).toList()));
    }

    Plan join(Server server) {
        return start("start %s with --join", server, each -> Flags.join(others(each)));
    }

    private Plan start(String text, Server server, Function<Server, Flags> flags) {
        return add(Step.start(text, server, each -> operator.start(each, flags.apply(each))));
    }

    Plan awaitVote(Server server) {
        return action("wait until %s serves and votes", server, operator::awaitVote);
    }

    /** Starts the only member of a new cluster, and lets the others join. */
    Plan growFrom(Server first) {
        if (dice.oneIn(2)) {
            startAlone(first);
        } else {
            join(first);
        }
        awaitVote(first);
        others(first).forEach(this::join);
        others(first).forEach(this::awaitVote);
        return this;
    }

    /** Repeats the command, as the manual does: the leader may know only an earlier empty disk of the server. */
    Plan readmit(Server server) {
        return action(
                "readmit %s",
                server,
                each -> operator.await(each + " is re-added", () -> {
                    site.running().stream()
                            .filter(other -> other.node().status().isLeader()
                                    && other.node().newIncarnation(each.id()).isPresent())
                            .forEach(leader -> site.raftkit("member readmit", each, leader.option()));
                    return each.isRunning() && !Oracle.isExcluded(each);
                }));
    }

    Plan takeSnapshot(Server server) {
        return action("take a snapshot at %s", server, each -> operator.ask(each, "snapshot take"));
    }

    Backup backUp(Server server) {
        Backup backup = new Backup(operator);
        action("back up through %s", server, backup::take);
        return backup;
    }

    Plan tryOut(Backup backup) {
        return event("the backup must restore whole", members().get(0), any -> backup.requireWhole());
    }

    Plan judge() {
        return event("each server must serve all writes, or name the problem", operator.oracle()::requireSafeOrNamed);
    }
}
