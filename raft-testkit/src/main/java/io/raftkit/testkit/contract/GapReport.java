package io.raftkit.testkit.contract;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestWatcher;
import org.opentest4j.TestAbortedException;

/**
 * Says at the end of a contract that has passed what it did not check. Prints to standard error, because a test may
 * have no logger, and Maven does not show JUnit's report entries.
 */
final class GapReport implements TestExecutionExceptionHandler, AfterEachCallback, TestWatcher, AfterAllCallback {
    private final Set<String> gaps = new LinkedHashSet<>();
    private final Map<String, Set<String>> skippedByReason = new TreeMap<>();
    private boolean hasFailed;
    private boolean hasNamedObstacle;

    /** Fails only the first test for a reason that all share, and skips the others. */
    @Override
    public synchronized void handleTestExecutionException(ExtensionContext context, Throwable failure)
            throws Throwable {
        String obstacle = context.getRequiredTestInstance() instanceof RunnerCheck contract
                ? contract.obstacle().orElse(null)
                : null;
        if (obstacle == null || failure instanceof TestAbortedException) {
            throw failure;
        }
        if (hasNamedObstacle) {
            throw new TestAbortedException(obstacle);
        }
        hasNamedObstacle = true;
        throw new AssertionError(obstacle, failure);
    }

    @Override
    public synchronized void afterEach(ExtensionContext context) {
        if (context.getRequiredTestInstance() instanceof RunnerCheck contract) {
            gaps.addAll(contract.gapsOfContract());
            gaps.addAll(contract.gapsOfAdapter);
        }
    }

    @Override
    public synchronized void testAborted(ExtensionContext context, @Nullable Throwable cause) {
        String reason = String.valueOf(cause == null ? null : cause.getMessage());
        skippedByReason
                .computeIfAbsent(reason.replace("Assumption failed: ", ""), first -> new TreeSet<>())
                .add(context.getRequiredTestMethod().getName());
    }

    @Override
    public synchronized void testFailed(ExtensionContext context, @Nullable Throwable cause) {
        hasFailed = true;
    }

    @Override
    public synchronized void afterAll(ExtensionContext context) {
        skippedByReason.forEach((reason, tests) -> gaps.add(String.join(", ", tests) + " (" + reason + ")"));
        if (!hasFailed && !gaps.isEmpty()) {
            String list = "  - " + String.join("\n  - ", gaps);
            context.publishReportEntry("not checked", list);
            System.err.println("Not checked by " + context.getDisplayName() + ":\n" + list);
        }
    }
}
