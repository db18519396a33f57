package io.raftkit.testkit.contract;

/**
 * Fails under a test runner that would find no test in a contract and report success. Surefire 2, the default of Maven
 * before 3.9, is such a runner: it ignores JUnit's annotations, but calls methods by their names in public classes.
 */
abstract class RunnerCheck {
    /** Called by Surefire 2 only, because it has no annotation. */
    public void testNeedsSurefire3() {
        throw new IllegalStateException("no test of " + getClass().getName()
                + " has run: add maven-surefire-plugin 3.0.0 or later to the build, which runs JUnit's current tests");
    }
}
