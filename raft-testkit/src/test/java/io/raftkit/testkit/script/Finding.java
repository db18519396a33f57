package io.raftkit.testkit.script;

import io.raftkit.testkit.simulation.observation.Violation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A run that has violated an invariant, or in which a core has thrown.
 *
 * @param script its commands, in blocks; the last one has failed
 */
record Finding(ExploredRun run, List<List<String>> script, Throwable failure) {
    private static final int MOST_MOVES_AT_ONCE = 8;

    /** The violated property, or else the method that has failed. */
    String property() {
        if (failure instanceof Violation violation) {
            return violation.property();
        }
        return Arrays.stream(failure.getStackTrace())
                .filter(frame -> frame.getClassName().startsWith("io.raftkit."))
                .filter(frame -> !frame.getMethodName().equals("require"))
                .map(frame -> frame.getClassName().replaceFirst(".*\\.", "") + "." + frame.getMethodName())
                .findFirst()
                .orElse(failure.getClass().getSimpleName());
    }

    /** Deletes moves as long as the same property is violated. */
    Finding shrunk() {
        Finding shortest = this;
        for (int size = MOST_MOVES_AT_ONCE; size > 0; ) {
            Optional<Finding> shorter = shortest.without(size);
            shortest = shorter.orElse(shortest);
            size = shorter.isPresent() ? size : size / 2;
        }
        return shortest;
    }

    private Optional<Finding> without(int size) {
        for (int end = run.moves().size(); end >= size; end--) {
            List<Move> fewer = new ArrayList<>(run.moves());
            fewer.subList(end - size, end).clear();
            Optional<Finding> same =
                    run.with(fewer).play().filter(other -> other.property().equals(property()));
            if (same.isPresent()) {
                return same;
            }
        }
        return Optional.empty();
    }

    /** The run as a file for {@link Scripts}, with its output up to the failure. */
    String transcript() {
        ScriptedCluster cluster = new ScriptedCluster();
        List<String> lines = new ArrayList<>();
        for (List<String> block : script) {
            lines.addAll(block);
            lines.add("----");
            try {
                block.forEach(cluster::run);
                lines.addAll(cluster.printed());
                lines.add("");
            } catch (AssertionError | RuntimeException again) {
                lines.addAll(cluster.printed());
                lines.add("FAILS: " + again.getMessage());
            }
        }
        return String.join("\n", lines);
    }
}
