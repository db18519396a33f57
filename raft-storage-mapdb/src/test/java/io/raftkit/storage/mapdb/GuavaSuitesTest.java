package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.testing.ConcurrentMapTestSuiteBuilder;
import com.google.common.collect.testing.ConcurrentNavigableMapTestSuiteBuilder;
import com.google.common.collect.testing.TestStringMapGenerator;
import com.google.common.collect.testing.TestStringSortedMapGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.Feature;
import com.google.common.collect.testing.features.MapFeature;
import io.raftkit.testkit.files.CrashFileSystem;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import junit.framework.TestFailure;
import junit.framework.TestResult;
import junit.framework.TestSuite;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.mapdb.Serializer;

/** Runs the suites of Guava's testlib. Only the tests of {@linkplain MapDifferencesTest known differences} may fail. */
@Tag("full")
class GuavaSuitesTest {
    private static final List<Feature<?>> FEATURES =
            List.of(MapFeature.GENERAL_PURPOSE, CollectionFeature.SUPPORTS_ITERATOR_REMOVE);

    /** The last one checks the comparator. */
    private static final Pattern KNOWN = Pattern.compile("test(HashCode|ToString).*(entrySet|[.]Map\\w+Tester)"
            + "|testAdd(All)?_unsupported.*entrySet|testSpliteratorKnownOrder.*descending");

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

    /** Changes only {@code comparator()} of descending views, from which Guava derives the suites for their ranges. */
    @SuppressWarnings("unchecked") // the proxy has the interface of the view
    private static <T> T withTrueComparators(T view, boolean descends) {
        Class<?> type = view instanceof Map ? ConcurrentNavigableMap.class : NavigableSet.class;
        return (T) Proxy.newProxyInstance(null, new Class<?>[] {type}, (proxy, method, arguments) -> {
            try {
                Object result = method.invoke(view, arguments);
                if (result instanceof NavigableMap || result instanceof NavigableSet) {
                    return withTrueComparators(
                            result, descends != method.getName().startsWith("descending"));
                }
                return result instanceof Comparator<?> order && descends ? order.reversed() : result;
            } catch (InvocationTargetException e) {
                throw Objects.requireNonNull(e.getCause());
            }
        });
    }

    @Test
    void aSortedMapIsAConcurrentNavigableMap() {
        checkSorted(CollectionSize.SEVERAL);
    }

    @Test
    @Tag("soak")
    void soIsOneWithAtMostOneEntry() {
        checkSorted(CollectionSize.ZERO, CollectionSize.ONE);
    }

    private void checkSorted(CollectionSize... sizes) {
        TestSuite suite = ConcurrentNavigableMapTestSuiteBuilder.using(new TestStringSortedMapGenerator() {
                    @Override
                    protected SortedMap<String, String> create(Map.Entry<String, String>[] entries) {
                        return GuavaSuitesTest.<SortedMap<String, String>>withTrueComparators(
                                fill(state.map(nextName(), Serializer.STRING, Serializer.STRING), entries), false);
                    }
                })
                .named("sorted")
                .withFeatures(sizes)
                .withFeatures(FEATURES)
                .withFeatures(CollectionFeature.KNOWN_ORDER)
                .createTestSuite();

        check(suite);
    }

    @Test
    void aHashMapIsAConcurrentMap() {
        TestSuite suite = ConcurrentMapTestSuiteBuilder.using(new TestStringMapGenerator() {
                    @Override
                    protected Map<String, String> create(Map.Entry<String, String>[] entries) {
                        return fill(state.hashMap(nextName(), Serializer.STRING, Serializer.STRING), entries);
                    }
                })
                .named("hashed")
                .withFeatures(CollectionSize.ANY)
                .withFeatures(FEATURES)
                .createTestSuite();

        check(suite);
    }

    private static void check(TestSuite suite) {
        TestResult result = new TestResult();
        suite.run(result);

        assertThat(result.runCount()).isGreaterThan(900);
        assertThat(Stream.of(result.errors(), result.failures())
                        .flatMap(each -> Collections.list(each).stream())
                        .filter(failure -> !isKnown(failure)))
                .isEmpty();
    }

    private static boolean isKnown(TestFailure failure) {
        Throwable thrown = failure.thrownException();
        String test = failure.failedTest().toString();
        return thrown instanceof NullPointerException
                ? test.contains("NO_BOUND") && reversesADescendingView(thrown)
                : KNOWN.matcher(test).lookingAt();
    }

    private static boolean reversesADescendingView(Throwable thrown) {
        return Stream.of(thrown.getStackTrace())
                .anyMatch(frame -> frame.getClassName().endsWith("$DescendingMap")
                        && frame.getMethodName().equals("descendingMap"));
    }
}
