package io.raftkit.typed;

import io.raftkit.model.Bytes;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/** Values of records and sealed interfaces, from a seed. A generic type's variable stands for its first argument. */
final class RandomValues {
    private static final List<String> PIECES = List.of("a", "Z", "type", " ", "\"", "\\", "[{", "\n", "\0", "é", "😀");

    private final Random random;
    private final Map<Class<?>, Supplier<Object>> simple = new HashMap<>();

    RandomValues(long seed) {
        random = new Random(seed);
        simple.put(String.class, () -> String.join("", several(() -> pick(PIECES))));
        simple.put(boolean.class, random::nextBoolean);
        simple.put(int.class, () -> pick(List.of(0, Integer.MIN_VALUE, random.nextInt())));
        simple.put(long.class, this::anyLong);
        simple.put(Long.class, this::anyLong);
        simple.put(double.class, () -> pick(List.of(-0.0, Double.NaN, Double.longBitsToDouble(random.nextLong()))));
        simple.put(BigDecimal.class, () -> BigDecimal.valueOf(anyLong(), random.nextInt(20)));
        simple.put(UUID.class, () -> new UUID(random.nextLong(), random.nextLong()));
        simple.put(
                Bytes.class,
                () -> Bytes.utf8("-" + String.join("", several(() -> pick(PIECES))))
                        .slice(1));
        simple.put(OptionalLong.class, () -> pick(List.of(OptionalLong.empty(), OptionalLong.of(anyLong()))));
        simple.put(Instant.class, () -> zoned().toInstant());
        simple.put(Duration.class, () -> Duration.ofSeconds(random.nextInt(), random.nextInt(1_000_000_000)));
        simple.put(Period.class, () -> Period.of(random.nextInt(9), random.nextInt(-9, 20), random.nextInt(50)));
        simple.put(LocalDate.class, () -> zoned().toLocalDate());
        simple.put(LocalTime.class, () -> zoned().toLocalTime());
        simple.put(LocalDateTime.class, () -> zoned().toLocalDateTime());
        simple.put(OffsetTime.class, () -> zoned().toOffsetDateTime().toOffsetTime());
        simple.put(OffsetDateTime.class, () -> zoned().toOffsetDateTime());
        simple.put(ZonedDateTime.class, this::zoned);
        simple.put(Year.class, () -> Year.from(zoned()));
        simple.put(YearMonth.class, () -> YearMonth.from(zoned()));
        simple.put(MonthDay.class, () -> MonthDay.from(zoned()));
        simple.put(ZoneId.class, () -> zoned().getZone());
        simple.put(ZoneOffset.class, () -> zoned().getOffset());
    }

    <T> T next(Class<T> type) {
        return type.cast(next(type, Object.class, 0));
    }

    private Object next(Type declared, Type variable, int depth) {
        Type type = declared instanceof TypeVariable<?> ? variable : declared;
        Type[] arguments =
                type instanceof ParameterizedType each ? each.getActualTypeArguments() : new Type[] {variable};
        Class<?> raw = (Class<?>) (type instanceof ParameterizedType each ? each.getRawType() : type);
        Supplier<Object> element = () -> next(arguments[0], variable, depth + 1);
        if (simple.containsKey(raw)) {
            return simple.get(raw).get();
        } else if (raw == Optional.class) {
            return random.nextBoolean() ? Optional.empty() : Optional.of(element.get());
        } else if (raw == List.class) {
            return depth > 4 ? List.of() : several(element);
        } else if (Set.class.isAssignableFrom(raw)) {
            return new LinkedHashSet<>(several(element));
        } else if (Map.class.isAssignableFrom(raw)) {
            Map<Object, Object> map = new LinkedHashMap<>();
            several(element).forEach(key -> map.put(key, next(arguments[1], variable, depth + 1)));
            return map;
        } else if (raw.isEnum()) {
            return pick(Arrays.asList(raw.getEnumConstants()));
        }
        return raw.isSealed()
                ? next(pick(List.of(raw.getPermittedSubclasses())), arguments[0], depth)
                : record(raw, arguments[0], depth);
    }

    private Object record(Class<?> type, Type variable, int depth) {
        RecordComponent[] components = type.getRecordComponents();
        Object[] values = Arrays.stream(components)
                .map(each -> each.getType() == String.class && random.nextInt(5) == 0
                        ? null
                        : next(each.getGenericType(), variable, depth + 1))
                .toArray();
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(
                    Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private long anyLong() {
        return pick(List.of(0L, 5L, Long.MIN_VALUE, Long.MAX_VALUE, random.nextLong()));
    }

    private ZonedDateTime zoned() {
        int nanos = pick(List.of(0, random.nextInt(1_000_000_000)));
        return Instant.ofEpochSecond(random.nextLong(4_000_000_000L), nanos)
                .atZone(ZoneId.of(pick(List.of("Z", "-03:30", "Europe/Paris", "Asia/Kolkata"))));
    }

    private <T> List<T> several(Supplier<T> element) {
        List<T> list = new ArrayList<>();
        for (int left = random.nextInt(5); left > 0; left--) {
            list.add(element.get());
        }
        return list;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
