package io.raftkit.system.stores;

import io.raftkit.bench.AdapterFactory;
import io.raftkit.examples.jdbc.Postgres;
import io.raftkit.model.NodeId;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import java.util.UUID;

/** The stores on PostgreSQL for the benchmarks. Each directory stands for a schema. */
public class PostgresAdapters implements AdapterFactory {
    private final String url = Objects.requireNonNull(System.getenv("POSTGRES_URL"), "set POSTGRES_URL to a JDBC URL");

    @Override
    public LogStore log(NodeId node, Path directory) {
        return Postgres.log(url, schema(directory));
    }

    @Override
    public SnapshotStore snapshots(NodeId node, Path directory) {
        return Postgres.snapshots(url, schema(directory));
    }

    private static String schema(Path directory) {
        return "bench-" + UUID.nameUUIDFromBytes(directory.toString().getBytes(StandardCharsets.UTF_8));
    }
}
