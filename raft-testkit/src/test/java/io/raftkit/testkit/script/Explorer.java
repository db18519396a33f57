package io.raftkit.testkit.script;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Searches for runs of three to five cores that violate an invariant. It steps only {@code RaftCore}, and so reaches
 * rare orders of events far more often than the simulation of whole nodes.
 *
 * <pre>
 *   Opening ──▶ Move, Move, Move ──▶ Ending ──▶ Finding ──▶ shrunk transcript
 *      ▲              │
 *      └── continues the shortest run to a rarely seen state (AbstractStates)
 * </pre>
 *
 * <p>Every move becomes commands of a {@linkplain ScriptedCluster script}, which checks the invariants. So a finding is
 * a script: save it, fix the bug, and let {@code -Draftkit.rewrite=true} complete its output. A seed and a number of
 * steps decide the whole exploration.
 */
public final class Explorer {
    private static final int MOST_MOVES = 60;

    /** Of this many runs that have found a state, the most promising one is continued. */
    private static final int CANDIDATES = 6;

    private final RandomGenerator random;
    private final AbstractStates states = new AbstractStates();

    /** The shortest run to each slot of {@link #states}. */
    private final Map<Integer, ExploredRun> shortest = new HashMap<>();

    private final List<Integer> slots = new ArrayList<>();

    /** Runs that have found a state, with the endings that {@link AbstractStates#moved} suggests. */
    private final Deque<ExploredRun> due = new ArrayDeque<>();

    private long steps;
    private long runs;

    Explorer(long seed) {
        this.random = new SplittableRandom(seed);
    }

    /**
     * Explores for about this many steps of cores.
     *
     * @throws AssertionError with the transcript of the first finding
     */
    public static void explore(long seed, long steps) {
        Explorer explorer = new Explorer(seed);
        explorer.search(steps).map(Finding::shrunk).ifPresent(finding -> {
            throw new AssertionError(
                    "exploration %d fails after %s%nproperty: %s%n%n%s"
                            .formatted(seed, explorer, finding.property(), finding.transcript()),
                    finding.failure());
        });
    }

    /** Continues until the next finding, or until there have been {@code limit} steps in all. */
    Optional<Finding> search(long limit) {
        Optional<Finding> found = Optional.empty();
        while (found.isEmpty() && steps < limit) {
            found = new Trial(due.isEmpty() ? next() : due.poll()).play();
            runs++;
        }
        return found;
    }

    int states() {
        return slots.size();
    }

    @Override
    public String toString() {
        return runs + " runs, " + steps + " steps and " + states() + " abstract states";
    }

    /** A new run, or a variation of one that has found a state. */
    private ExploredRun next() {
        boolean continues = !slots.isEmpty() && random.nextInt(8) != 0;
        ExploredRun start = continues ? promising() : new ExploredRun(random.nextLong(), List.of(), ending(List.of()));
        int[] weights = new Opening(start.seed()).weights;
        List<Move> moves = new ArrayList<>(start.moves());
        for (int fewer = random.nextInt(8) - 5; fewer > 0 && !moves.isEmpty(); fewer--) {
            moves.remove(random.nextInt(moves.size()));
        }
        if (continues && random.nextInt(4) == 0) {
            moves.add(random.nextInt(moves.size() + 1), Move.draw(weights, random));
        }
        int more = continues ? 1 + random.nextInt(2 << random.nextInt(4)) : 2 + random.nextInt(4 << random.nextInt(4));
        for (; more > 0 && moves.size() < MOST_MOVES; more--) {
            moves.add(Move.draw(weights, random));
        }
        return new ExploredRun(start.seed(), moves, ending(List.of()));
    }

    private Ending ending(List<String> survivors) {
        return new Ending(
                random.nextLong(), survivors, random.nextInt(5) == 0, !survivors.isEmpty() || random.nextInt(3) == 0);
    }

    /** A short run to a state that few runs have reached. */
    private ExploredRun promising() {
        int best = slots.get(random.nextInt(slots.size()));
        for (int i = 1; i < CANDIDATES; i++) {
            int other = slots.get(random.nextInt(slots.size()));
            best = cost(other) < cost(best) ? other : best;
        }
        return runTo(best);
    }

    private double cost(int slot) {
        return Math.pow(runTo(slot).moves().size() + 1, 2) * Math.sqrt(states.hits(slot));
    }

    private ExploredRun runTo(int slot) {
        return Objects.requireNonNull(shortest.get(slot));
    }

    /** Plays one run, and keeps each of its beginnings that has found a state. */
    private final class Trial {
        private final ExploredRun run;
        private final Opening opening;
        private final ExploredCluster explored;

        /** Whether the moves are being made. The opening and the ending do not guide the search. */
        private boolean isMoving;

        Trial(ExploredRun run) {
            this.run = run;
            this.opening = new Opening(run.seed());
            this.explored = new ExploredCluster(opening.names, this::stepped);
        }

        Optional<Finding> play() {
            return run.play(opening, explored, this::moved);
        }

        private void stepped(Step step) {
            steps++;
            if (isMoving) {
                states.stepped(step, explored);
            }
        }

        private void moved(int made) {
            if (made > 0) {
                List<List<String>> groups = states.moved(explored);
                if (!states.improved().isEmpty()) {
                    keep(run.with(run.moves().subList(0, made)), groups);
                }
            }
            states.beginMove(made);
            isMoving = made < run.moves().size();
        }

        private void keep(ExploredRun soFar, List<List<String>> groups) {
            for (int slot : states.improved()) {
                if (shortest.put(slot, soFar) == null) {
                    slots.add(slot);
                }
            }
            groups.forEach(group -> due.add(new ExploredRun(soFar.seed(), soFar.moves(), ending(group))));
        }
    }
}
