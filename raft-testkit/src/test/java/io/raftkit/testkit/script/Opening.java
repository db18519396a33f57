package io.raftkit.testkit.script;

import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * The cluster of an explored run, and the weights of its moves, as a seed decides them. Without a lease, most runs let
 * the adversary move each clock on its own, because safety must not depend on clocks.
 */
final class Opening {
    /** The election timeout in milliseconds. Long, so that the minute until a wiped member is re-added is few steps. */
    static final int TIMEOUT = 10_000;

    static final List<Integer> LEASES = List.of(TIMEOUT * 4 / 5, TIMEOUT * 5 / 2, TIMEOUT * 4);

    private static final int[] FIRST_VOTERS = {1, 2, 2, 3, 3, 3, 3, 3, 4, 4, 5};

    /** Just within the default {@code maxClockDrift}. */
    private static final List<String> CLOCK_RATES = List.of("0.951", "1", "1.049");

    final List<String> names;
    final boolean hasLeases;
    final int[] weights;

    /** Of eight moves, how many stay on one side of the partition, so that the other side lags for long. */
    final int stickiness;

    private final long seed;
    private final int voters;
    private final boolean hasOneTime;

    Opening(long seed) {
        RandomGenerator random = new SplittableRandom(seed);
        this.seed = seed;
        this.voters = FIRST_VOTERS[random.nextInt(FIRST_VOTERS.length)];
        int servers = Math.max(3, Math.min(5, voters + random.nextInt(3)));
        this.names = IntStream.rangeClosed(1, servers)
                .mapToObj(number -> "n" + number)
                .toList();
        this.hasLeases = random.nextInt(5) == 0;
        this.hasOneTime = hasLeases || random.nextInt(8) == 0;
        this.weights = Move.weights(random);
        this.stickiness = 3 * Math.max(0, random.nextInt(4) - 1);
    }

    /** Starts the initial members and some other servers. Most runs also get their first leader. */
    void play(ExploredCluster explored) {
        RandomGenerator random = new SplittableRandom(~seed);
        explored.command("strict");
        explored.command("seed", 1 + random.nextInt(9_999));
        explored.command("timeout", TIMEOUT);
        explored.command("trail", random.nextInt(3) == 0 ? 2 : 0);
        chooseFeatures(explored, random);
        List<String> founders = names.subList(0, voters);
        boolean isUnborn = random.nextInt(10) == 0;
        if (hasLeases && !isUnborn) {
            explored.command("lease", LEASES.get(random.nextInt(2)));
        }
        List<String> others = names.subList(voters, names.size());
        int members = isUnborn ? 0 : random.nextInt(2) * random.nextInt(others.size() + 1);
        explored.command(
                "cluster",
                founders,
                others.subList(0, members).stream()
                        .map(name -> name + "=observer")
                        .toList());
        if (isUnborn) {
            explored.command("empty", founders);
            explored.command("tick");
        } else if (hasOneTime) {
            explored.command("quietly", "serve");
            explored.command("quietly", "run", TIMEOUT / 4); // a round of heartbeats begins the lease
        } else {
            explored.command("leader", "n1");
        }
        for (String name : others.subList(members, others.size())) {
            if (!isUnborn && random.nextBoolean()) {
                explored.command(random.nextBoolean() ? List.of("join", name) : List.of("new", name, "of", names));
            }
        }
    }

    private void chooseFeatures(ExploredCluster explored, RandomGenerator random) {
        if (hasOneTime) {
            explored.command(
                    "clocks",
                    names.stream()
                            .map(name -> List.of(name, CLOCK_RATES.get(random.nextInt(CLOCK_RATES.size()))))
                            .toList());
        }
        boolean isHosted = random.nextInt(6) == 0;
        if (isHosted) {
            explored.command("hosts");
        }
        if (isHosted || random.nextBoolean()) {
            explored.command("levels");
        }
        if (random.nextInt(5) == 0) {
            explored.command("spares", voters);
        }
        if (!isHosted && random.nextInt(10) == 0) {
            explored.command("rejoin");
        }
        if (random.nextBoolean()) {
            explored.command("split");
        }
        if (!hasLeases || random.nextBoolean()) { // its wait hides a restarted voter that breaks the promise of a lease
            explored.command("rollcall");
        }
    }
}
