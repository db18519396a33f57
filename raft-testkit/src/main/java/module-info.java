/** Contracts for adapters and state machines, clusters for tests, and the simulation. */
module io.raftkit.testkit {
    requires jdk.management;
    requires transitive io.raftkit.core;
    requires transitive org.junit.jupiter.api;
    requires java.management;
    requires org.assertj.core;

    exports io.raftkit.testkit.cluster;
    exports io.raftkit.testkit.contract;
    exports io.raftkit.testkit.files;
    exports io.raftkit.testkit.history;
    exports io.raftkit.testkit.simulation;
    exports io.raftkit.testkit.upgrade;

    opens io.raftkit.testkit.contract to
            org.junit.platform.commons;
}
