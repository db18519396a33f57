package io.raftkit.testkit.contract;

import io.raftkit.spi.RiskSource;
import io.raftkit.spi.StateRows;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The root of all contracts. A run that passes ends with a {@link GapReport}, which lists what was not checked.
 *
 * <p>Fails under a test runner that would find no test in a contract and report success. Surefire 2, the default of
 * Maven before 3.9, is such a runner: it ignores JUnit's annotations, but calls methods by their names in public
 * classes.
 */
@ExtendWith(GapReport.class)
abstract class RunnerCheck {
    /** The properties that a test could not check for this adapter. */
    final Set<String> gapsOfAdapter = new CopyOnWriteArraySet<>();

    /** Why no test of this contract can pass with the adapter; empty unless the last test has shown such a reason. */
    Optional<String> obstacle() {
        return Optional.empty();
    }

    /** The properties that this contract cannot check. */
    List<String> gapsOfContract() {
        return List.of();
    }

    /**
     * Records for the {@link GapReport} which methods the wrappers in {@code adapter} do not delegate, and its
     * optional interfaces that no contract tests; returns {@code adapter}.
     */
    final <T> T inspected(T adapter) {
        gapsOfAdapter.addAll(Wrappers.droppedIn(adapter));
        Object own = Wrappers.blockingLogOf(adapter).map(Object.class::cast).orElse(adapter);
        if (own instanceof RiskSource) {
            gapsOfAdapter.add("the risks that it reports as a RiskSource");
        }
        if (own instanceof StateRows) {
            gapsOfAdapter.add("the rows that it lists as StateRows");
        }
        return adapter;
    }

    /** Called by Surefire 2 only, because it has no annotation. */
    public void testNeedsSurefire3() {
        throw new IllegalStateException("no test of " + getClass().getName()
                + " has run: add maven-surefire-plugin 3.0.0 or later to the build, which runs JUnit's current tests");
    }
}
