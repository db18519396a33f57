package io.raftkit.system.damage;

import io.raftkit.fixtures.Text;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import io.raftkit.storage.mapdb.MapDbState;
import io.raftkit.storage.mapdb.MapDbStateMachine;
import io.raftkit.storage.rocksdb.ColumnFamily;
import io.raftkit.storage.rocksdb.RocksDbOptions;
import io.raftkit.storage.rocksdb.RocksDbState;
import io.raftkit.storage.rocksdb.RocksDbTypedStateMachine;
import io.raftkit.typed.Codec;
import io.raftkit.typed.Protocol;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import org.mapdb.Serializer;

/** Where a state is kept. A query gives all commands; on disk, one replaces another with the same first byte. */
enum Kept {
    ON_HEAP,
    IN_MAPDB,
    IN_ROCKSDB;

    private static final Protocol<String, String, String> TEXTS = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);

    String text(Bytes answer) {
        return this == IN_ROCKSDB ? TEXTS.result(answer) : answer.toUtf8();
    }

    StateMachine open(Path directory) {
        return switch (this) {
            case ON_HEAP -> new Text();
            case IN_MAPDB -> new InMapDb(directory);
            case IN_ROCKSDB -> TEXTS.stateMachine(new InRocksDb(directory));
        };
    }

    private static final class InMapDb extends MapDbStateMachine {
        InMapDb(Path directory) {
            super(MapDbState.open(directory));
        }

        private Map<Integer, byte[]> values() {
            return state().map("values", Serializer.INTEGER, Serializer.BYTE_ARRAY);
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            byte[] before = values().put((int) command.at(0), command.toByteArray());
            return before == null ? Bytes.EMPTY : Bytes.wrap(before);
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.utf8(values().values().stream()
                    .map(value -> Bytes.wrap(value).toUtf8())
                    .collect(Collectors.joining()));
        }
    }

    /** Typed, so that the node has to find the files behind a wrapper. */
    private static final class InRocksDb extends RocksDbTypedStateMachine<String, String, String> {
        private final ColumnFamily values = state().family("values");

        InRocksDb(Path directory) {
            super(RocksDbState.open(directory, RocksDbOptions.defaults().withCommitInterval(Duration.ofSeconds(5))));
        }

        @Override
        public String apply(StateMachine.ApplyContext context, String text) {
            Bytes command = Bytes.utf8(text);
            Bytes before = values.get(command.slice(0, 1)).orElse(Bytes.EMPTY);
            values.put(command.slice(0, 1), command);
            return before.toUtf8();
        }

        @Override
        public String query(String query) {
            StringBuilder all = new StringBuilder();
            values.all().forEach(pair -> all.append(pair.getValue().toUtf8()));
            return all.toString();
        }
    }
}
