package io.raftkit.storage.mapdb.maps;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mapdb.DB;
import org.mapdb.HTreeMap;
import org.mapdb.Serializer;
import org.mapdb.Store;
import org.mapdb.StoreDirect;
import org.mapdb.volume.ByteArrayVol;

class DirectoryCacheTest {
    private final StoreDirect store = StoreDirect.Companion.make(
            null, ByteArrayVol.FACTORY, 0, false, true, 0, 1 << 20, 0, false, false, false, false, false);

    /** One segment, so that a few thousand keys make the directories of the upper two levels long. */
    private HTreeMap<Integer, Integer> map(boolean exists) {
        return new DB(store, exists, true, getClass().getClassLoader(), 0)
                .hashMap("map", Serializer.INTEGER, Serializer.INTEGER)
                .layout(1, 64, 4)
                .hashSeed(1)
                .createOrOpen();
    }

    private HTreeMap<Integer, Integer> filled() {
        HTreeMap<Integer, Integer> map = map(false);
        new DirectoryCache(store, 4096, store::preallocate).attachTo(map);
        for (int key = 0; key < 10_000; key++) {
            map.put(key, key);
        }
        return map;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 16, 4096})
    void theStoredMapHasEveryChangeWhileItGrowsAndShrinks(int directories) {
        HTreeMap<Integer, Integer> map = map(false);
        new DirectoryCache(store, directories, store::preallocate).attachTo(map);
        Map<Integer, Integer> expected = new HashMap<>();
        SplittableRandom random = new SplittableRandom(directories);
        for (int percentRemoved : new int[] {10, 95, 10}) {
            for (int i = 0; i < 20_000; i++) {
                int key = random.nextInt(6_000);
                if (random.nextInt(100) < percentRemoved) {
                    assertThat(map.remove(key)).isEqualTo(expected.remove(key));
                } else {
                    assertThat(map.put(key, i)).isEqualTo(expected.put(key, i));
                }
            }
            assertThat(new HashMap<>(map(true))).as("without the cache").isEqualTo(expected);
        }
        map.clear();
        assertThat(expected.keySet()).noneMatch(map::containsKey);
    }

    @Test
    void aRepeatedLookupDecodesNoLongDirectory() {
        filled();
        AtomicInteger decoded = new AtomicInteger();
        Store counting = (Store) Proxy.newProxyInstance(
                Store.class.getClassLoader(), new Class<?>[] {Store.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(store, arguments);
                    if (result instanceof long[] directory && directory.length >= DirectoryCache.MIN_LENGTH) {
                        decoded.incrementAndGet();
                    }
                    return result;
                });
        HTreeMap<Integer, Integer> map = map(true);
        new DirectoryCache(counting, 4096, store::preallocate).attachTo(map);

        assertThat(map.get(4711)).isEqualTo(4711);
        assertThat(decoded.getAndSet(0)).as("by the first lookup").isEqualTo(2);
        assertThat(map.get(4711)).isEqualTo(4711);
        assertThat(decoded).hasValue(0);
    }

    @Test
    void aClosedStoreFails() {
        HTreeMap<Integer, Integer> map = filled();
        store.close();
        assertThatThrownBy(() -> map.get(-1)).hasMessageContaining("closed");
    }
}
