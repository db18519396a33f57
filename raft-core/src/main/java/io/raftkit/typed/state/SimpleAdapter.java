package io.raftkit.typed.state;

import io.raftkit.typed.json.Scalar;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DateTimeException;
import java.util.Currency;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a simple value, such as a number, a string or a time.
 *
 * @param isQuoted whether JSON has it as a string
 * @param example an encoded sample value; for a primitive, its default value
 * @param wrapper the class of the state's values, if they only hold a value of {@code type}
 */
record SimpleAdapter(
        Class<?> type,
        boolean isQuoted,
        Function<Object, String> writer,
        Function<String, ?> parser,
        String example,
        @Nullable ValueClass wrapper)
        implements TextAdapter {
    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");
    private static final Map<Class<?>, SimpleAdapter> ALL = all();
    private static final Map<String, SimpleAdapter> BY_NAME = ALL.values().stream()
            .collect(Collectors.toMap(adapter -> adapter.type.getSimpleName(), adapter -> adapter));

    private SimpleAdapter(
            Class<?> type,
            boolean isQuoted,
            Function<Object, String> writer,
            Function<String, ?> parser,
            String example) {
        this(type, isQuoted, writer, parser, example, null);
    }

    static @Nullable SimpleAdapter named(String simpleName) {
        return BY_NAME.get(simpleName);
    }

    static @Nullable SimpleAdapter of(Class<?> type) {
        return ALL.get(type);
    }

    static @Nullable SimpleAdapter boxed(Class<?> type) {
        return ALL.get(MethodType.methodType(type).wrap().returnType());
    }

    SimpleAdapter within(ValueClass outer) {
        return new SimpleAdapter(type, isQuoted, writer, parser, example, outer);
    }

    @Override
    public @Nullable Object plain(@Nullable Object value) {
        return wrapper == null || value == null ? value : ValueClass.read(wrapper.accessor(), value);
    }

    /** Like {@link #parse}, with unchecked exceptions. */
    Object create(String text) {
        return wrapper == null ? parser.apply(text) : wrapper.create(parser.apply(text));
    }

    private static Map<Class<?>, SimpleAdapter> all() {
        Map<Class<?>, SimpleAdapter> all = new HashMap<>();
        for (SimpleAdapter adapter : List.of(
                number(byte.class, Byte::valueOf),
                number(short.class, Short::valueOf),
                number(int.class, Integer::valueOf),
                number(long.class, Long::valueOf),
                number(float.class, Float::valueOf),
                number(double.class, Double::valueOf),
                number(BigInteger.class, BigInteger::new),
                number(BigDecimal.class, BigDecimal::new),
                new SimpleAdapter(
                        boolean.class, false, Object::toString, text -> exactly(Boolean.valueOf(text), text), "false"),
                string(char.class, text -> exactly(text.isEmpty() ? ' ' : text.charAt(0), text), "\0"),
                string(String.class, text -> text, "a"),
                string(UUID.class, UUID::fromString, "0-0-0-0-0"),
                string(URI.class, URI::create, "a"),
                string(Currency.class, Currency::getInstance, "EUR"))) {
            Class<?> boxed = MethodType.methodType(adapter.type).wrap().returnType();
            all.put(boxed, new SimpleAdapter(boxed, adapter.isQuoted, adapter.writer, adapter.parser, adapter.example));
            all.put(adapter.type, adapter);
        }
        for (Scalar<?> each : Scalar.ALL) {
            all.put(each.type(), new SimpleAdapter(each.type(), true, each::write, each.parser(), each.example()));
        }
        return Map.copyOf(all);
    }

    private static Object exactly(Object parsed, String text) {
        if (!parsed.toString().equals(text)) {
            throw new IllegalArgumentException();
        }
        return parsed;
    }

    private static SimpleAdapter number(Class<?> type, Function<String, ?> parser) {
        return new SimpleAdapter(type, false, Object::toString, parser, "0");
    }

    private static SimpleAdapter string(Class<?> type, Function<String, ?> parser, String example) {
        return new SimpleAdapter(type, true, Object::toString, parser, example);
    }

    @Override
    public String text(Object value, ReaderSchema readerSchema) throws IOException {
        String text = readerSchema.narrow(this, writer.apply(wrapper == null ? value : wrapper.exactContent(value)));
        if (text == null) {
            throw Mismatch.notInForce("a value that needs the type " + type.getSimpleName());
        }
        return text;
    }

    @Override
    public Object parse(String text) throws IOException {
        try {
            return create(text);
        } catch (IllegalArgumentException | DateTimeException | ArithmeticException e) {
            // Without the cause, which quotes the value.
            throw Mismatch.expected(
                    wrapper == null ? type.getSimpleName() : "a value that " + wrapper.creator() + " accepts");
        }
    }

    @Override
    public void write(Object value, JsonOutput out, ReaderSchema readerSchema) throws IOException {
        String text = text(value, readerSchema);
        if (isQuoted || NOT_FINITE.contains(text)) {
            out.string(text);
        } else {
            out.literal(text);
        }
    }

    @Override
    public Object read(JsonInput in) throws IOException {
        boolean isString = in.peek() == '"';
        String text = isString ? in.string() : in.literal();
        if (isString != (isQuoted || NOT_FINITE.contains(text))) {
            throw Mismatch.expected(type.getSimpleName());
        }
        return parse(text);
    }

    @Override
    public @Nullable Object absent() {
        return type.isPrimitive() ? parser.apply(example) : null;
    }
}
