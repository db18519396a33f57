package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.common.collect.testing.ConcurrentMapTestSuiteBuilder;
import com.google.common.collect.testing.ConcurrentNavigableMapTestSuiteBuilder;
import com.google.common.collect.testing.NavigableSetTestSuiteBuilder;
import com.google.common.collect.testing.SetTestSuiteBuilder;
import com.google.common.collect.testing.TestStringMapGenerator;
import com.google.common.collect.testing.TestStringSetGenerator;
import com.google.common.collect.testing.TestStringSortedMapGenerator;
import com.google.common.collect.testing.TestStringSortedSetGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.Feature;
import com.google.common.collect.testing.features.MapFeature;
import com.google.common.collect.testing.features.SetFeature;
import io.raftkit.testkit.files.CrashFileSystem;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Stream;
import junit.framework.Test;
import junit.framework.TestFailure;
import junit.framework.TestResult;
import junit.framework.TestSuite;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.mapdb.Serializer;

/**
 * Runs the suites of Guava's testlib, without exceptions. Their maps fit into one leaf; {@link MapComparisonTest} has
 * larger ones.
 */
class GuavaSuitesTest {
    private static final List<Feature<?>> FEATURES =
            List.of(MapFeature.GENERAL_PURPOSE, CollectionFeature.SUPPORTS_ITERATOR_REMOVE);

    private final MapDbState state = MapDbState.open(CrashFileSystem.create().directory("state"));

    /** Maps are used again, because opening one reads the catalog of all. No test needs more at a time. */
    private int created;

    @AfterEach
    void close() {
        state.close();
    }

    private String nextName() {
        return "map" + created++ % 8;
    }

    private static <M extends Map<String, String>> M fill(M map, Map.Entry<String, String>[] entries) {
        map.clear();
        Stream.of(entries).forEach(entry -> map.put(entry.getKey(), entry.getValue()));
        return map;
    }

    @TestFactory
    @Tag("full")
    @Tag("stores")
    Stream<DynamicTest> aSortedMapIsAConcurrentNavigableMap() {
        return partsOf(
                ConcurrentNavigableMapTestSuiteBuilder.using(new TestStringSortedMapGenerator() {
                            @Override
                            protected SortedMap<String, String> create(Map.Entry<String, String>[] entries) {
                                return fill(state.map(nextName(), Serializer.STRING, Serializer.STRING), entries);
                            }
                        })
                        .named("sorted")
                        .withFeatures(CollectionSize.ANY, CollectionFeature.KNOWN_ORDER)
                        .withFeatures(FEATURES)
                        .createTestSuite(),
                900);
    }

    @TestFactory
    Stream<DynamicTest> aHashMapIsAConcurrentMap() {
        return partsOf(
                ConcurrentMapTestSuiteBuilder.using(new TestStringMapGenerator() {
                            @Override
                            protected Map<String, String> create(Map.Entry<String, String>[] entries) {
                                return fill(state.hashMap(nextName(), Serializer.STRING, Serializer.STRING), entries);
                            }
                        })
                        .named("hashed")
                        .withFeatures(CollectionSize.ANY)
                        .withFeatures(FEATURES)
                        .createTestSuite(),
                900);
    }

    @TestFactory
    Stream<DynamicTest> aSortedSetIsANavigableSet() {
        return partsOf(
                NavigableSetTestSuiteBuilder.using(new TestStringSortedSetGenerator() {
                            @Override
                            protected SortedSet<String> create(String[] elements) {
                                return refill(state.set(nextName(), Serializer.STRING), elements);
                            }
                        })
                        .named("sorted set")
                        .withFeatures(CollectionSize.ANY, CollectionFeature.KNOWN_ORDER, SetFeature.GENERAL_PURPOSE)
                        .createTestSuite(),
                900);
    }

    @TestFactory
    Stream<DynamicTest> aHashSetIsASet() {
        return partsOf(
                SetTestSuiteBuilder.using(new TestStringSetGenerator() {
                            @Override
                            protected Set<String> create(String[] elements) {
                                return refill(state.hashSet(nextName(), Serializer.STRING), elements);
                            }
                        })
                        .named("hash set")
                        .withFeatures(CollectionSize.ANY, SetFeature.GENERAL_PURPOSE)
                        .createTestSuite(),
                200);
    }

    private static <S extends Set<String>> S refill(S set, String[] elements) {
        set.clear();
        Collections.addAll(set, elements);
        return set;
    }

    /** One test for each size and each tester or view. One for each of Guava's would flood the reports. */
    private static Stream<DynamicTest> partsOf(TestSuite suite, int leastTests) {
        assertThat(suite.countTestCases()).isGreaterThan(leastTests);
        return Collections.list(suite.tests()).stream()
                .flatMap(size -> Collections.list(((TestSuite) size).tests()).stream())
                .map(part -> dynamicTest(part.toString(), () -> check(part)));
    }

    private static void check(Test part) {
        TestResult result = new TestResult();
        part.run(result);

        List<TestFailure> failures = Stream.of(result.errors(), result.failures())
                .flatMap(each -> Collections.list(each).stream())
                .toList();
        if (!failures.isEmpty()) {
            throw new AssertionError(
                    failures.size() + " tests failed, first " + failures.get(0),
                    failures.get(0).thrownException());
        }
    }
}
