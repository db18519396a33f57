package io.raftkit.typed.json;

import io.raftkit.shapes.Schema.Kind;
import io.raftkit.shapes.Schema.Node;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Month;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Rules for scalar types. The {@code detail} of a scalar's schema node is its type name, plus "?" if nullable. */
final class ScalarTypes {
    private static final Map<Class<?>, String> SYNONYMS = Map.ofEntries(
            Map.entry(Boolean.class, "boolean"),
            Map.entry(Character.class, "char"),
            Map.entry(Byte.class, "byte"),
            Map.entry(Short.class, "short"),
            Map.entry(Integer.class, "int"),
            Map.entry(Long.class, "long"),
            Map.entry(Float.class, "float"),
            Map.entry(Double.class, "double"),
            Map.entry(OptionalInt.class, "int"),
            Map.entry(OptionalLong.class, "long"),
            Map.entry(OptionalDouble.class, "double"),
            Map.entry(byte[].class, "Bytes"),
            Map.entry(char[].class, "String"));

    private static final Set<Class<?>> NAMED =
            Set.of(String.class, BigInteger.class, BigDecimal.class, UUID.class, Month.class);

    /** The width of each integer type in bits, without the sign bit. */
    private static final Map<String, Integer> BITS =
            Map.of("byte", 7, "short", 15, "int", 31, "long", 63, "BigInteger", Integer.MAX_VALUE);

    /** For each non-integer number type, the width in bits of the integers that it represents exactly. */
    private static final Map<String, Integer> EXACT_BITS =
            Map.of("float", 24, "double", 53, "BigDecimal", Integer.MAX_VALUE);

    /** Jackson's default limit for the length of a number. Parsing a number takes quadratic time. */
    private static final int MAX_NUMBER_CHARS = 1000;

    private ScalarTypes() {}

    static @Nullable Node describe(Class<?> type) {
        String name = type.getSimpleName();
        boolean isKnown = type.isPrimitive()
                || SYNONYMS.containsKey(type)
                || NAMED.contains(type)
                || Scalar.ALL.stream().anyMatch(each -> each.type() == type);
        String detail = SYNONYMS.getOrDefault(type, name) + (type.isPrimitive() ? "" : "?");
        return isKnown ? new Node(Kind.SCALAR, name, detail, Map.of()) : null;
    }

    /** A value with the same JSON type as this scalar. The mapper decides whether a time is a number or a text. */
    static Object example(Node type) {
        String name = values(type);
        for (Scalar<?> each : Scalar.ALL) {
            if (each.type().getSimpleName().equals(name)) {
                return each.exampleValue();
            }
        }
        if (isWhole(type) || EXACT_BITS.containsKey(name)) {
            return 1;
        }
        return name.equals("boolean") ? true : "text";
    }

    static boolean isPrimitive(Node type) {
        return type.kind() == Kind.SCALAR && !type.detail().endsWith("?");
    }

    static boolean isWhole(Node type) {
        return BITS.containsKey(values(type));
    }

    private static String values(Node type) {
        return type.kind() == Kind.SCALAR ? type.detail().replace("?", "") : "";
    }

    /** Whether {@code wide} reads all values of {@code narrow} unchanged. Not so for float to double: 0.1f != 0.1. */
    static boolean includes(Node wide, Node narrow) {
        String to = values(wide);
        String from = values(narrow);
        if (isPrimitive(wide) && !isPrimitive(narrow)) {
            return false;
        }
        Integer bits = BITS.get(from);
        if (bits != null) {
            return bits <= BITS.getOrDefault(to, EXACT_BITS.getOrDefault(to, 0));
        }
        return to.equals(from) || (to.equals("String") && (from.equals("char") || narrow.kind() == Kind.ENUM));
    }

    /** Whether a value is in the range of an integer type or {@code char}; true for other types. Allows fractions. */
    static boolean isInRange(Node type, Tree value) {
        Integer bits = BITS.get(values(type));
        if (bits == null) {
            return !values(type).equals("char") || value.text().length() == 1;
        }
        BigDecimal number = number(value);
        if (number == null || bits == Integer.MAX_VALUE) {
            return number != null;
        }
        BigDecimal limit = new BigDecimal(BigInteger.ONE.shiftLeft(bits));
        return number.compareTo(limit) < 0 && number.compareTo(limit.negate()) >= 0;
    }

    static boolean hasFraction(Tree value) {
        BigDecimal number = number(value);
        // Jackson reads 5.0 as a whole number, but not "5.0".
        return number != null
                && number.scale() > 0
                && (value.token() == Tree.Token.TEXT
                        || number.stripTrailingZeros().scale() > 0);
    }

    private static @Nullable BigDecimal number(Tree value) {
        try {
            return value.text().length() > MAX_NUMBER_CHARS
                    ? null
                    : new BigDecimal(value.text().trim());
        } catch (NumberFormatException e) {
            return null;
        }
    }
}
