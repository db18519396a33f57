package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftkit.testkit.files.CrashFileSystem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.mapdb.Serializer;
import org.mapdb.serializer.GroupSerializer;
import org.mapdb.serializer.SerializerArrayTuple;
import org.mapdb.serializer.SerializerCompressionWrapper;
import org.mapdb.serializer.SerializerLong;

class StoredSerializersTest {
    private static final String NAME = "any name,\nin two lines";

    private final Path directory = CrashFileSystem.create().directory("state");
    private MapDbState state = MapDbState.open(directory);

    interface Opener extends BiConsumer<MapDbState, GroupSerializer<?>> {}

    static Stream<Opener> openers() {
        return Stream.of(
                (state, keys) -> state.map(NAME, keys, Serializer.LONG),
                (state, values) -> state.map(NAME, Serializer.LONG, values),
                (state, keys) -> state.hashMap(NAME, keys, Serializer.LONG),
                (state, values) -> state.hashMap(NAME, Serializer.LONG, values),
                (state, elements) -> state.set(NAME, elements),
                (state, elements) -> state.hashSet(NAME, elements),
                (state, values) -> state.variable(NAME, values));
    }

    private static List<GroupSerializer<?>> serializers() {
        return List.of(
                Serializer.LONG,
                Serializer.LONG_PACKED,
                Serializer.STRING,
                Serializer.STRING_ASCII,
                new SerializerCompressionWrapper<>(Serializer.STRING),
                new SerializerArrayTuple(Serializer.STRING, Serializer.LONG),
                new SerializerArrayTuple(Serializer.STRING, Serializer.DOUBLE),
                new SerializerLong() {});
    }

    private void restart() throws IOException {
        States.commit(state);
        state.close();
        state = MapDbState.open(directory);
    }

    @AfterEach
    void close() {
        state.close();
    }

    @ParameterizedTest
    @MethodSource("openers")
    void aCollectionOpensOnlyWithItsOwnSerializer(Opener opener) throws IOException {
        for (int stored = 0; stored < serializers().size(); stored++) {
            state.clear();
            opener.accept(state, serializers().get(stored));
            restart();
            for (int given = 0; given < serializers().size(); given++) {
                GroupSerializer<?> other = serializers().get(given);
                if (given != stored) {
                    assertThatIllegalArgumentException().isThrownBy(() -> opener.accept(state, other));
                }
            }
            opener.accept(state, serializers().get(stored));
        }
    }

    @Test
    void aSnapshotCarriesTheRecord() throws IOException {
        state.map("names", Serializer.LONG, Serializer.STRING).put(1L, "ada");
        States.commit(state);
        state.restore(new ByteArrayInputStream(States.snapshot(state)));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> state.map("names", Serializer.LONG, Serializer.BYTE_ARRAY))
                .withMessageContainingAll("valueSerializer of the collection names", "SerializerString", "ByteArray");
        assertThat(state.map("names", Serializer.LONG, Serializer.STRING)).containsEntry(1L, "ada");
    }

    @Test
    void aCollectionWithoutARecordIsCheckedByTheCatalogOfMapDb() throws IOException {
        state.db()
                .treeMap("balances", Serializer.LONG, Serializer.LONG)
                .create()
                .put(1L, 500L);
        restart();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> state.map("balances", Serializer.LONG, Serializer.LONG_PACKED));
        assertThat(state.map("balances", Serializer.LONG, Serializer.LONG)).containsEntry(1L, 500L);
        assertThat(States.snapshot(state))
                .as("a capture, which fails if opening has changed a page")
                .isNotEmpty();
    }

    @Test
    void setsAndVariablesOpenThoseOfMapDbAndKeepWideText() throws IOException {
        state.db().treeSet("sorted", Serializer.STRING_ASCII).create().add("a");
        state.db().hashSet("hashed", Serializer.STRING_ASCII).create().add("a");
        state.db().atomicVar("name", Serializer.STRING_ASCII, "a").create();
        restart();
        state.set("sorted", Serializer.STRING_ASCII).add("Ł");
        state.hashSet("hashed", Serializer.STRING_ASCII).add("Ł");
        StateVariable<String> name = state.variable("name", Serializer.STRING_ASCII);
        name.set(name.get() + "Ł");
        restart();

        assertThat(state.set("sorted", Serializer.STRING_ASCII)).containsExactly("a", "Ł");
        assertThat(state.hashSet("hashed", Serializer.STRING_ASCII)).containsOnly("a", "Ł");
        assertThat(state.variable("name", Serializer.STRING_ASCII).get()).isEqualTo("aŁ");
    }
}
