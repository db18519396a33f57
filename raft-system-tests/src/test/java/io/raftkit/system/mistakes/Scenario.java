package io.raftkit.system.mistakes;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * One seed: a new cluster, one procedure by the book, and then some with slips. Consecutive seeds begin with each
 * procedure in turn. The seed decides the steps, but not the timing of the servers.
 */
final class Scenario {
    private static final int PROCEDURES_WITH_SLIPS = 2;

    private final Operator operator;
    private final Site site;
    private final Dice dice;

    private Scenario(Site site, Dice dice) {
        this.operator = new Operator(site);
        this.site = site;
        this.dice = dice;
    }

    private static Procedure firstProcedure(long seed) {
        return List.of(Procedure.values()).get(Math.floorMod(seed, Procedure.values().length));
    }

    /** Returns the journal. A failure has it in its message, with the command that replays the seed. */
    static String run(long seed, Path directory) throws IOException {
        Dice dice = new Dice(seed);
        Procedure first = firstProcedure(seed);
        Setup setup = Stream.generate(() -> Setup.draw(dice))
                .filter(first::fits)
                .findFirst()
                .orElseThrow();
        try (Site site = new Site(directory, setup)) {
            try {
                site.note("seed " + seed + ": " + setup);
                new Scenario(site, dice).beginWith(first);
                return site.journal();
            } catch (AssertionError | IOException | RuntimeException e) {
                site.note("at the failure:");
                site.noteServers();
                throw new AssertionError(e + "\n" + site.journal() + replay("every*", seed), e);
            }
        }
    }

    static String replay(String method, long seed) {
        return "\nreplay: mvn -pl raft-system-tests -am verify -Dtest=None '-Dit.test=MistakesIT#" + method + "'"
                + " -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false"
                + " -Draftkit.seed=" + seed;
    }

    private void beginWith(Procedure first) throws IOException {
        perform("a new cluster", newCluster());
        perform(first.name(), first.plan(operator, dice.split()));
        List<Procedure> fitting = Stream.of(Procedure.values())
                .filter(each -> each.fits(site.setup()))
                .toList();
        for (int i = 0; i < PROCEDURES_WITH_SLIPS; i++) {
            Procedure next = dice.oneOf(fitting);
            List<Step> steps = Slip.addTo(next.plan(operator, dice.split()), operator, dice);
            if (!perform(next.name(), dice.oneIn(3) ? Slip.addTo(steps, operator, dice) : steps)) {
                site.note("only a recovery or a backup would help now");
                return;
            }
        }
    }

    private List<Step> newCluster() {
        Plan plan = new Plan(operator, dice.split());
        if (dice.oneIn(2)) {
            plan.members().forEach(plan::startWithAll);
        } else {
            Server founder = plan.members().get(0);
            plan.startAlone(founder).awaitVote(founder).others(founder).forEach(plan::join);
        }
        return plan.write().write().steps();
    }

    /** Returns whether the cluster is healthy again. */
    private boolean perform(String name, List<Step> steps) throws IOException {
        site.note(name);
        boolean isFinished = operator.perform(steps);
        if (operator.hasSlipped()) {
            if (isFinished) { // otherwise, the oracle has just judged
                operator.oracle().requireSafeOrNamed();
            }
            site.noteServers();
            site.note("repair");
            if (!new Repair(operator, dice.split()).run()) {
                return false;
            }
            operator.takeCare();
        }
        operator.oracle().requireHealthy();
        return true;
    }
}
