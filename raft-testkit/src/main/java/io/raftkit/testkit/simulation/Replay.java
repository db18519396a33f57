package io.raftkit.testkit.simulation;

import java.lang.StackWalker.StackFrame;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The command that replays a failed simulation in the project that ran it, and the system properties that it sets. */
final class Replay {
    private static final String SEED = "raftkit.seed";
    private static final String KEPT = "raftkit.only";
    private static final Pattern LAMBDA = Pattern.compile("lambda\\$(.+)\\$\\d+");

    private Replay() {}

    /** The seed that a replay command has set, or else {@code seed}. */
    static long seedOr(long seed) {
        return Long.getLong(SEED, seed);
    }

    /** The faults, clients and time to which a replay command reduces the run, as text; empty for the whole run. */
    static String kept() {
        return System.getProperty(KEPT, "");
    }

    /** The command that runs the current test again. */
    static String command(long seed, String kept) {
        String properties = "-D" + SEED + "=" + seed + (kept.isEmpty() ? "" : " -D" + KEPT + "=" + kept);
        List<StackFrame> stack = StackWalker.getInstance()
                .walk(frames -> frames.filter(frame -> !isIn(frame, "java.")).toList());
        List<StackFrame> belowTest =
                stack.stream().takeWhile(frame -> !isIn(frame, "org.junit.")).toList();
        if (belowTest.size() == stack.size()) {
            return "run the same test or program again with " + properties;
        }
        StackFrame test = belowTest.getLast();
        String type = test.getClassName().substring(test.getClassName().lastIndexOf('.') + 1);
        return "mvn test '-Dtest=" + type + "#" + method(test) + "' " + properties
                + " -Dsurefire.failIfNoSpecifiedTests=false";
    }

    private static boolean isIn(StackFrame frame, String prefix) {
        return frame.getClassName().startsWith(prefix);
    }

    /** The method whose source contains the frame: dynamic tests run as lambdas. */
    private static String method(StackFrame frame) {
        Matcher lambda = LAMBDA.matcher(frame.getMethodName());
        return lambda.matches() ? lambda.group(1) : frame.getMethodName();
    }
}
