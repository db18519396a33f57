/** Meters for Micrometer, and events for the Flight Recorder. */
@SuppressWarnings({"requires-automatic", "requires-transitive-automatic"})
module io.raftkit.metrics {
    requires transitive io.raftkit.core;
    requires transitive micrometer.core;
    requires jdk.jfr;

    exports io.raftkit.metrics;
}
