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
import org.junit.jupiter.api.extension.TestWatcher;

/**
 * Says at the end of a contract that has passed what it did not check. Prints to standard error, because a test may
 * have no logger, and Maven does not show JUnit's report entries.
 */
final class GapReport implements AfterEachCallback, TestWatcher, AfterAllCallback {
    private final Set<String> gaps = new LinkedHashSet<>();
    private final Map<String, Set<String>> skippedByReason = new TreeMap<>();
    private boolean hasFailed;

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
