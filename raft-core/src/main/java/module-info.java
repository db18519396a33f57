/** The Raft algorithm, the node that runs it, its ports, and adapters that live in memory. */
@SuppressWarnings({"module", "requires-automatic", "requires-transitive-automatic"})
module io.raftkit.core {
    requires transitive dagger;
    requires transitive jakarta.inject;
    requires transitive org.jspecify;
    requires com.google.protobuf;
    requires org.slf4j;
    requires static com.fasterxml.jackson.databind;
    requires static java.management;
    requires static tools.jackson.databind;

    exports io.raftkit;
    exports io.raftkit.codec;
    exports io.raftkit.error;
    exports io.raftkit.memory;
    exports io.raftkit.model;
    exports io.raftkit.recovery;
    exports io.raftkit.spi;
    exports io.raftkit.typed;
    // Only Message, its subtypes and ThreadEventLoops are API.
    exports io.raftkit.consensus;
    exports io.raftkit.runtime;

    // Not API. Build tools put raft-testkit on the class path, which no qualified export reaches.
    exports io.raftkit.session;
    exports io.raftkit.backup to
            io.raftkit.cli,
            io.raftkit.client,
            io.raftkit.snapshot;
    exports io.raftkit.codec.v1 to
            com.google.protobuf;
    exports io.raftkit.damage to
            io.raftkit.cli,
            io.raftkit.server,
            io.raftkit.snapshot,
            io.raftkit.storage.mapdb,
            io.raftkit.storage.rocksdb;
    exports io.raftkit.deployment to
            io.raftkit.cli,
            io.raftkit.client,
            io.raftkit.server,
            io.raftkit.transport.netty;
    exports io.raftkit.machines to
            io.raftkit.client;
    exports io.raftkit.phrases to
            io.raftkit.cli,
            io.raftkit.client,
            io.raftkit.coordination,
            io.raftkit.coordination.spring,
            io.raftkit.metrics,
            io.raftkit.server,
            io.raftkit.snapshot,
            io.raftkit.storage.mapdb,
            io.raftkit.storage.rocksdb,
            io.raftkit.testkit,
            io.raftkit.transport.netty;
    exports io.raftkit.rehearsal to
            io.raftkit.server;
    exports io.raftkit.runtime.startup to
            io.raftkit.cli,
            io.raftkit.server;
    exports io.raftkit.runtime.request to
            io.raftkit.client,
            io.raftkit.server,
            io.raftkit.testkit;
    exports io.raftkit.runtime.session to
            io.raftkit.server;
    exports io.raftkit.runtime.state to
            io.raftkit.coordination.spring;
    exports io.raftkit.shapes to
            io.raftkit.coordination,
            io.raftkit.storage.mapdb,
            io.raftkit.storage.rocksdb;
    exports io.raftkit.typed.state to
            io.raftkit.snapshot,
            io.raftkit.testkit;
    exports io.raftkit.store to
            io.raftkit.storage.mapdb;
    exports io.raftkit.libraries to
            io.raftkit.client,
            io.raftkit.server,
            io.raftkit.snapshot,
            io.raftkit.storage.mapdb,
            io.raftkit.storage.rocksdb,
            io.raftkit.transport.netty;

    uses io.raftkit.spi.SharedLogProvider;
    uses io.raftkit.spi.SnapshotStoreProvider;
}
