package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.testkit.files.CrashFileSystem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.mapdb.Serializer;

/** The maps of a state behave like a {@link TreeMap}. {@code -Draftkit.from=7} selects other seeds. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // a method that spins ignores interrupts
class MapComparisonTest {
    private static final long SEED = Long.getLong("raftkit.from", 0);

    enum Kind {
        SORTED,
        SMALL_NODES,
        SORTED_BY_DB,
        HASHED,
        HASHED_BY_DB;

        Map<Object, Object> open(MapDbState state, Sample keys, Sample values) {
            return switch (this) {
                case SORTED -> state.map("map", keys.groups(), values.groups());
                case SMALL_NODES -> {
                    SORTED_BY_DB.open(state, keys, values);
                    yield SORTED.open(state, keys, values);
                }
                case SORTED_BY_DB ->
                    state.db()
                            .treeMap("map", keys.groups(), values.groups())
                            .maxNodeSize(6)
                            .counterEnable()
                            .createOrOpen();
                case HASHED -> state.hashMap("map", keys.serializer(), values.serializer());
                case HASHED_BY_DB ->
                    state.db()
                            .hashMap("map", keys.serializer(), values.serializer())
                            .createOrOpen();
            };
        }
    }

    /** Each round ends with a snapshot and a restart. The first of several has the old format. */
    private static MapComparison compare(Kind kind, Sample keys, Sample values, int rounds) throws IOException {
        Path directory = CrashFileSystem.create().directory("state");
        if (rounds > 1) {
            OldFormats.EMPTY_STATE.copyTo(directory);
        }
        MapComparison comparison = new MapComparison(keys, values, SEED + (keys + "/" + values).hashCode());
        for (int round = 0; round < rounds; round++) {
            try (MapDbState state = MapDbState.open(directory, 1 << 20)) {
                comparison.run(kind.open(state, keys, values));
                States.commit(state);
                state.restore(new ByteArrayInputStream(States.snapshot(state)));
                comparison.assertSame(kind.open(state, keys, values), "a restore");
                States.commit(state);
            }
        }
        return comparison;
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    @Tag("stores")
    void everyMethodWorksWithValuesThatLackEquals(Kind kind) throws IOException {
        assertThat(compare(kind, Sample.TEXT, Sample.WITHOUT_EQUALS, 3).neverCompared())
                .isSubsetOf(
                        "MAP.hashCode/0",
                        "VALUES.hashCode/0",
                        "ENTRIES.hashCode/0",
                        "ENTRIES.add/1",
                        "ENTRIES.addAll/1");
    }

    @Tag("full")
    @Tag("stores")
    @ParameterizedTest
    @MethodSource("io.raftkit.storage.mapdb.Sample#shipped")
    void everySerializerWorksOrIsRefused(Sample sample) throws IOException {
        String name = sample.name();
        if (name.equals("ILLEGAL_ACCESS")) {
            assertThatThrownBy(() -> compare(Kind.SORTED, sample, sample, 1)).isInstanceOf(IllegalAccessError.class);
        } else if (name.endsWith("NOSIZE")) { // a sorted map does not compile with these
            assertThatThrownBy(() -> compare(Kind.HASHED, sample, sample, 1)).hasMessageContaining("without NOSIZE");
            compare(Kind.HASHED, Sample.NUMBER, sample, 1);
        } else {
            Sample keys = name.equals("CLASS") ? Sample.NUMBER : sample; // classes have no order
            Sample values = name.contains("DELTA") ? Sample.WITHOUT_EQUALS : sample;
            compare(Kind.HASHED, sample, sample, 1);
            compare(Kind.SORTED, keys, values, 1);
            compare(Kind.SMALL_NODES, keys, values, 1);
            compare(Kind.SORTED_BY_DB, keys, values, 1);
        }
        if (name.contains("DELTA")) {
            assertThatThrownBy(() -> compare(Kind.SORTED, sample, sample, 1)).hasMessageContaining("only for keys");
        }
    }

    @Test
    void everySerializerInMapDbsJarHasASample() throws Exception {
        List<Class<?>> inJar = new ArrayList<>();
        Path jar = Path.of(Serializer.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        try (ZipFile files = new ZipFile(jar.toFile())) {
            for (String file : files.stream().map(ZipEntry::getName).toList()) {
                if (file.matches("org/mapdb/serializer/\\w+\\.class")) {
                    inJar.add(Class.forName(file.replace(".class", "").replace('/', '.')));
                }
            }
        }
        inJar.removeIf(type -> !Serializer.class.isAssignableFrom(type) || Modifier.isAbstract(type.getModifiers()));

        assertThat(Sample.shipped())
                .<Class<?>>map(sample -> sample.serializer().getClass())
                .hasSameElementsAs(inJar);
    }
}
