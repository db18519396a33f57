package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import kotlin.Unit;
import kotlin.jvm.functions.Function1;
import org.jspecify.annotations.Nullable;
import org.mapdb.MapExtra;

/**
 * Calls each method of a map and of its views with random arguments, and does the same with a {@link TreeMap}. The
 * methods are found by reflection: one that it cannot call or compare fails the test.
 */
@SuppressWarnings("unchecked") // all keys and values are Objects
final class MapComparison {
    private static final int KEYS = 160;
    private static final int VALUES = 17;

    /** These compare an argument with stored values. */
    private static final Set<String> SEARCHES =
            Set.of("containsValue", "contains", "containsAll", "remove", "removeAll", "retainAll");

    private enum Part {
        MAP,
        KEYS,
        VALUES,
        ENTRIES
    }

    /** @param bounds how many ends of the map are cut off */
    private record View(Map<Object, Object> actual, NavigableMap<Object, Object> model, int bounds, boolean descends) {
        boolean includes(Object key) {
            try {
                return model.subMap(key, true, key, true).size() <= 1;
            } catch (IllegalArgumentException e) {
                return false;
            }
        }
    }

    private final NavigableMap<Object, Object> model = new TreeMap<>(Sample::compare);
    private final Sample keys;
    private final Sample values;
    private final SplittableRandom random;
    private final Set<String> found = new TreeSet<>();
    private final Set<String> compared = new TreeSet<>();
    private boolean isSorted;

    MapComparison(Sample keys, Sample values, long seed) {
        this.keys = keys;
        this.values = values;
        this.random = new SplittableRandom(seed);
    }

    /** The methods for which all calls were left out, as known differences. */
    List<String> neverCompared() {
        return found.stream().filter(method -> !compared.contains(method)).toList();
    }

    /** Calls each method of the map and its collections once; and of a sorted one, again on random views. */
    void run(Map<Object, Object> map) {
        isSorted = map instanceof NavigableMap;
        assertSame(map, "opening");
        for (Part part : Part.values()) {
            for (Method method : methodsOf(part == Part.MAP ? publicTypeOf(map) : typeOf(part))) {
                compare(map, new View(map, model, 0, false), part, method);
            }
            for (Method method : isSorted ? methodsOf(typeOf(part)) : List.<Method>of()) {
                compare(map, randomView((NavigableMap<Object, Object>) map), part, method);
            }
        }
    }

    private Class<?> publicTypeOf(Map<Object, Object> map) {
        return map instanceof MapExtra ? map.getClass() : isSorted ? SortedStateMap.class : Map.class;
    }

    private Class<?> typeOf(Part part) {
        return switch (part) {
            case MAP -> NavigableMap.class;
            case KEYS -> isSorted ? NavigableSet.class : Set.class;
            case VALUES -> Collection.class;
            case ENTRIES -> Set.class;
        };
    }

    private static List<Method> methodsOf(Class<?> type) {
        return Stream.of(type.getMethods())
                .filter(method ->
                        !Modifier.isStatic(method.getModifiers()) && method.getDeclaringClass() != Object.class)
                .filter(method -> !MapDbMethods.WITHOUT_MEANING.contains(method.getName()))
                .sorted(Comparator.comparing(Method::toString))
                .toList();
    }

    private View randomView(NavigableMap<Object, Object> map) {
        Object[] ends = {key(random), key(random)};
        Arrays.sort(ends, Sample::compare);
        boolean hasFirst = random.nextBoolean();
        boolean hasLast = random.nextBoolean();
        int kind = random.nextInt(4);
        boolean descends = kind == 0 || random.nextBoolean();
        Function<NavigableMap<Object, Object>, NavigableMap<Object, Object>> view = whole -> {
            NavigableMap<Object, Object> range = switch (kind) {
                case 0 -> whole;
                case 1 -> whole.headMap(ends[1], hasLast);
                case 2 -> whole.tailMap(ends[0], hasFirst);
                default -> whole.subMap(ends[0], hasFirst, ends[1], hasLast);
            };
            return descends ? range.descendingMap() : range;
        };
        return new View(view.apply(map), view.apply(model), (kind + 1) / 2, descends);
    }

    private Object key(SplittableRandom source) {
        return keys.objects().apply(source.nextInt(KEYS));
    }

    /** Keeps the map large, with runs of empty leaves. */
    private void churn(Map<Object, Object> map) {
        for (int i = model.size() < KEYS / 8 && random.nextInt(3) == 0 ? KEYS : 1; i > 0; i--) {
            Object key = key(random);
            Object value = values.objects().apply(random.nextInt(VALUES));
            assertThat(show(map.put(key, value))).isEqualTo(show(model.put(key, value)));
        }
        if (random.nextInt(40) == 0) {
            for (Object key :
                    model.tailMap(key(random)).keySet().stream().limit(KEYS / 4).toList()) {
                assertThat(show(map.remove(key))).isEqualTo(show(model.remove(key)));
            }
        }
    }

    private void compare(Map<Object, Object> map, View view, Part part, Method method) {
        churn(map);
        long seed = random.nextLong();
        Call actual = new Call(view, part, method, seed);
        Call expected = new Call(view, part, method, seed);
        String name = part + "." + method.getName() + "/" + method.getParameterCount();
        found.add(name);
        if (actual.isUnspecified() || (map instanceof MapExtra && actual.isWrongInMapDb())) {
            return;
        }
        String what = name + " with " + view.bounds + " bounds" + (view.descends ? ", descending" : "");
        String outcome = actual.on(view.actual);
        if (name.contains("prefixSubMap") && outcome.equals("UnsupportedOperationException")) {
            return; // the serializer knows no prefixes
        }
        assertThat(outcome)
                .as(() -> what + " " + Arrays.deepToString(actual.arguments))
                .isEqualTo(expected.on(view.model));
        compared.add(name);
        if (random.nextInt(4) == 0) {
            assertSame(map, what);
        }
    }

    void assertSame(Map<Object, Object> map, String after) {
        assertThat(show(map)).as("after %s", after).isEqualTo(show(model));
    }

    private String show(@Nullable Object result) {
        return switch (result) {
            case null -> "null";
            case Map<?, ?> map -> show(map.entrySet());
            case Map.Entry<?, ?> entry -> show(entry.getKey()) + "=" + show(entry.getValue());
            case Collection<?> collection -> {
                List<String> elements = new ArrayList<>();
                collection.forEach(element -> elements.add(show(element)));
                yield (isSorted ? elements : elements.stream().sorted().toList()).toString();
            }
            case Date date -> date.toInstant().toString();
            default -> result.getClass().isArray() ? Arrays.toString(Sample.elements(result)) : result.toString();
        };
    }

    /** A method with its arguments. The same seed gives copies of them. */
    private final class Call {
        private final View view;
        private final Part part;
        private final Method method;
        private final String name;
        private final SplittableRandom source;
        private final int salt;
        private final Object[] arguments;

        /** The arguments of callbacks, and the elements of an iterator. */
        private final List<String> seen = new ArrayList<>();

        Call(View view, Part part, Method method, long seed) {
            this.view = view;
            this.part = part;
            this.method = method;
            this.name = method.getName();
            this.source = new SplittableRandom(seed);
            this.salt = source.nextInt();
            this.arguments = IntStream.range(0, method.getParameterCount())
                    .mapToObj(this::argument)
                    .toArray();
            if (name.endsWith("Iterator") && arguments.length == 4 && Sample.compare(arguments[0], arguments[2]) > 0) {
                Collections.swap(Arrays.asList(arguments), 0, 2);
            }
        }

        /** The faults of the maps from {@link MapDbState#db}. */
        boolean isWrongInMapDb() {
            boolean isHalfOpenDescent = view.descends && view.bounds == 1;
            return switch (name) {
                case "hashCode" -> part != Part.KEYS;
                case "add", "addAll" -> part == Part.ENTRIES && view.bounds == 0 && !view.descends;
                case "comparator" -> view.descends;
                case "descendingMap", "descendingKeySet", "descendingSet", "descendingIterator", "reversed" ->
                    isHalfOpenDescent;
                case "higher", "higherKey", "higherEntry" -> !view.descends && !view.includes(arguments[0]);
                case "lower", "lowerKey", "lowerEntry" -> view.descends && !view.includes(arguments[0]);
                default -> false;
            };
        }

        boolean isUnspecified() {
            return switch (name) {
                case "hashCode" ->
                    part == Part.VALUES || !keys.hasEquals() || (part != Part.KEYS && !values.hasEquals());
                // As ConcurrentSkipListMap, and unlike TreeMap, for keys outside a view:
                case "replace", "compute", "computeIfAbsent" -> !view.includes(arguments[0]);
                case "headMap", "tailMap", "headSet", "tailSet" -> !view.includes(arguments[0]);
                case "subMap", "subSet" ->
                    !view.includes(arguments[0]) || !view.includes(arguments[arguments.length / 2]);
                default -> false;
            };
        }

        private Object argument(int index) {
            Class<?> type = method.getParameterTypes()[index];
            return switch (type.getSimpleName()) {
                case "Object" -> object(index);
                case "boolean" -> source.nextBoolean();
                case "Object[]" -> new Object[0];
                case "IntFunction" -> (IntFunction<Object[]>) Object[]::new;
                case "Map" -> Map.of(key(source), value(false));
                case "Collection" ->
                    Stream.generate(this::element).limit(source.nextInt(4)).toList();
                case "Consumer" -> (Consumer<Object>) this::see;
                case "BiConsumer" -> (BiConsumer<Object, Object>) (key, value) -> see(Map.entry(key, value));
                case "Predicate" -> (Predicate<Object>) element -> see(element) % 8 == 0;
                case "Function" -> (Function<Object, @Nullable Object>) this::compute;
                case "BiFunction" ->
                    (BiFunction<Object, Object, @Nullable Object>) (one, other) -> compute(show(one) + show(other));
                case "Function1" ->
                    (Function1<Object, Unit>) element -> {
                        see(element);
                        return Unit.INSTANCE;
                    };
                default -> throw new AssertionError("there is no argument for " + method);
            };
        }

        private Object object(int index) {
            if (name.equals("equals")) {
                TreeMap<Object, Object> copy = new TreeMap<>(view.model);
                if (source.nextBoolean()) {
                    copy.pollFirstEntry();
                }
                return values.hasEquals() ? partOf(copy) : "another type";
            } else if (part != Part.MAP) {
                return element();
            }
            boolean isKey =
                    index == 0 ? !name.equals("containsValue") : name.equals("subMap") || name.endsWith("Iterator");
            return isKey
                    ? key(source)
                    : value(SEARCHES.contains(name)
                            || (name.equals("replace") && index + 1 < method.getParameterCount()));
        }

        private Object element() {
            return switch (part) {
                case MAP, KEYS -> key(source);
                case VALUES -> value(true);
                case ENTRIES ->
                    Map.entry(
                            key(source),
                            keys.hasEquals() ? value(true) : values.objects().apply(VALUES));
            };
        }

        /** A TreeMap finds no copy of an array, but the maps of a state do. So no stored array is searched for. */
        private Object value(boolean isSearched) {
            Object value = values.objects().apply(source.nextInt(VALUES));
            return isSearched && value.getClass().isArray() ? values.objects().apply(VALUES) : value;
        }

        /** Returns a number that depends on the element, and not on the order of a hash map. */
        private int see(Object element) {
            String shown = show(element);
            seen.add(shown);
            return (shown.hashCode() ^ salt) & Integer.MAX_VALUE;
        }

        private @Nullable Object compute(Object from) {
            int number = see(from);
            return number % 4 == 0 && !name.equals("replaceAll")
                    ? null
                    : values.objects().apply(number % VALUES);
        }

        private Object partOf(Map<Object, Object> map) {
            return switch (part) {
                case MAP -> map;
                case KEYS -> map.keySet();
                case VALUES -> map.values();
                case ENTRIES -> map.entrySet();
            };
        }

        /** The result and all that callbacks have seen, or the kind of exception. */
        String on(Map<Object, Object> map) {
            if (!isSorted && part == Part.VALUES && name.equals("remove")) { // which of several is not specified
                map.values().removeIf(arguments[0]::equals);
                map.put(key(source), values.hasEquals() ? arguments[0] : value(false));
            }
            try {
                return show(consume(invoke(partOf(map)))) + show(seen);
            } catch (InvocationTargetException e) {
                return Objects.requireNonNull(e.getCause()).getClass().getSimpleName();
            } catch (IllegalAccessException e) {
                throw new LinkageError(method + " is public", e);
            }
        }

        private @Nullable Object invoke(Object target) throws InvocationTargetException, IllegalAccessException {
            try {
                boolean isDeclared = method.getDeclaringClass().isInstance(target);
                return (isDeclared ? method : TreeMap.class.getMethod(name, method.getParameterTypes()))
                        .invoke(target, arguments);
            } catch (NoSuchMethodException e) {
                return MapDbMethods.call(method, model, arguments);
            }
        }

        private @Nullable Object consume(@Nullable Object result) {
            return switch (result) {
                case Iterator<?> iterator
                when !name.equals("spliterator") -> {
                    while (iterator.hasNext()) {
                        Object element = iterator.next();
                        int number = see(element);
                        if (number % 8 == 0) {
                            iterator.remove();
                        } else if (number % 8 == 1 && element instanceof Map.Entry) {
                            see(((Map.Entry<Object, Object>) element)
                                    .setValue(values.objects().apply(number % VALUES)));
                        }
                    }
                    yield null;
                }
                case Spliterator<?> spliterator ->
                    StreamSupport.stream(spliterator, false).toList();
                case Stream<?> stream -> stream.sequential().toList();
                case Comparator<?> order ->
                    Integer.signum(((Comparator<Object>) order).compare(key(source), key(source)));
                case Object[] array when name.equals("toArray") -> Arrays.asList(array);
                case null, default -> result;
            };
        }
    }
}
