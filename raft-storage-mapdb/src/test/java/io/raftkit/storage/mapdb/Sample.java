package io.raftkit.storage.mapdb;

import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.Serializer;
import org.mapdb.serializer.GroupSerializer;
import org.mapdb.serializer.GroupSerializerObjectArray;
import org.mapdb.serializer.SerializerArray;
import org.mapdb.serializer.SerializerArrayDelta;
import org.mapdb.serializer.SerializerArrayTuple;
import org.mapdb.serializer.SerializerCompressionDeflateWrapper;
import org.mapdb.serializer.SerializerCompressionWrapper;

/**
 * A serializer, and awkward objects for it.
 *
 * @param objects makes a new object for each number from 0 on
 */
record Sample(String name, Serializer<Object> serializer, IntFunction<Object> objects) {
    /** Two copies are never equal. */
    @SuppressWarnings("ArrayRecordComponent") // that is its purpose
    private record Job(byte[] payload) {
        @Override
        public String toString() {
            return payload.length + " bytes from " + payload[0];
        }
    }

    private static final class Jobs extends GroupSerializerObjectArray<Job> {
        @Override
        public void serialize(DataOutput2 output, Job job) throws IOException {
            Serializer.BYTE_ARRAY.serialize(output, job.payload);
        }

        @Override
        public Job deserialize(DataInput2 input, int bytes) throws IOException {
            return new Job(Serializer.BYTE_ARRAY.deserialize(input, -1));
        }
    }

    /** Some are large enough to leave their leaves. */
    static final Sample WITHOUT_EQUALS = of(
            "without equals", new Jobs(), n -> new Job(Arrays.copyOf(new byte[] {(byte) n}, n % 8 == 0 ? 9_000 : 1)));

    static final Sample TEXT = of("STRING", Serializer.STRING, Sample::text);
    static final Sample NUMBER = of("INTEGER", Serializer.INTEGER, n -> n);

    @SuppressWarnings("unchecked") // the objects have the serializer's type
    static Sample of(String name, Serializer<?> serializer, IntFunction<Object> objects) {
        return new Sample(name, (Serializer<Object>) serializer, objects);
    }

    /** The constants of {@link Serializer}, and those that wrap others. */
    static List<Sample> shipped() throws IllegalAccessException {
        List<Sample> all = new ArrayList<>();
        for (Field constant : Serializer.class.getFields()) {
            all.add(of(constant.getName(), (Serializer<?>) constant.get(null), objectsOf(constant.getName())));
        }
        IntFunction<Object> pairs = n -> new Object[] {text(n / 9), text(n)};
        IntFunction<Object> repeated = n -> text(n).repeat(n % 5 == 0 ? 9 : 1);
        all.add(of("array", new SerializerArray<>(Serializer.STRING), pairs));
        all.add(of("array with prefixes", new SerializerArrayDelta<>(Serializer.STRING), pairs));
        all.add(of("tuple", new SerializerArrayTuple(Serializer.STRING, Serializer.STRING), pairs));
        all.add(of("LZF", new SerializerCompressionWrapper<>(Serializer.STRING), repeated));
        all.add(of("Deflate", new SerializerCompressionDeflateWrapper<>(Serializer.STRING, 1, bytes(7)), repeated));
        return all;
    }

    @SuppressWarnings("JavaUtilDate") // MapDB's type
    private static IntFunction<Object> objectsOf(String constant) {
        return switch (constant) {
            case "STRING",
                    "STRING_ORIGHASH",
                    "STRING_DELTA",
                    "STRING_DELTA2",
                    "STRING_INTERN",
                    "STRING_ASCII",
                    "STRING_NOSIZE",
                    "JAVA",
                    "ELSA",
                    "ILLEGAL_ACCESS" -> Sample::text;
            case "LONG", "LONG_PACKED", "LONG_DELTA" -> Sample::wide;
            case "INTEGER", "INTEGER_PACKED", "INTEGER_DELTA" -> n -> (int) (wide(n) >> 32);
            case "BYTE_ARRAY", "BYTE_ARRAY_DELTA", "BYTE_ARRAY_DELTA2", "BYTE_ARRAY_NOSIZE" -> Sample::bytes;
            case "CHAR" -> n -> (char) wide(n);
            case "SHORT" -> n -> (short) wide(n);
            case "BYTE" -> n -> (byte) n;
            case "BOOLEAN" -> n -> n % 2 == 0;
            case "FLOAT" -> n -> (float) fraction(n);
            case "DOUBLE" -> Sample::fraction;
            case "RECID" -> n -> n * 1_000_003L + 1;
            case "RECID_ARRAY" -> n -> new long[] {n % 3 + 1L, n + 1L};
            case "CHAR_ARRAY" -> n -> text(n).toCharArray();
            case "SHORT_ARRAY" -> n -> new short[] {(short) (n % 3), (short) (n - 50)};
            case "INT_ARRAY" -> n -> new int[] {n % 3, (int) (wide(n) >> 32)};
            case "LONG_ARRAY" -> n -> new long[] {n % 3, wide(n)};
            case "FLOAT_ARRAY" -> n -> new float[] {(float) fraction(n % 9), n};
            case "DOUBLE_ARRAY" -> n -> new double[] {fraction(n % 9), n};
            case "UUID" -> n -> new UUID(wide(n % 5), wide(n));
            case "BIG_INTEGER" -> n -> BigInteger.valueOf(wide(n)).pow(3);
            case "BIG_DECIMAL" -> n -> BigDecimal.valueOf(wide(n), n % 7 - 3);
            case "DATE" -> n -> new Date(wide(n));
            case "CLASS" -> n -> List.of(String.class, Long.class, Sample.class).get(n % 3);
            default -> throw new AssertionError("Serializer." + constant + " has no sample");
        };
    }

    private static String text(int n) {
        String letter = n % 13 == 3
                ? List.of("\u00e9", "\u0100\u00ff", "\ud83d\ude00", "\uffff").get(n % 4)
                : "";
        return n == 0 ? "" : "user/" + n / 10 + letter + n % 10;
    }

    private static byte[] bytes(int n) {
        return text(n).getBytes(StandardCharsets.UTF_8);
    }

    private static long wide(int n) {
        return n == 1 ? Long.MIN_VALUE : n == 2 ? Long.MAX_VALUE : n * 0x9e37_79b9_7f4a_7c15L;
    }

    private static double fraction(int n) {
        return n < 4
                ? List.of(-0.0, Double.NaN, Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY)
                        .get(n)
                : (n - 50) / 7.0;
    }

    GroupSerializer<Object> groups() {
        return (GroupSerializer<Object>) serializer;
    }

    boolean hasEquals() {
        Object copy = objects.apply(1);
        return objects.apply(1).equals(copy);
    }

    /** The order that keys should have, without a look at their serializer. */
    @SuppressWarnings("unchecked") // both have the same type
    static int compare(Object first, Object second) {
        if (first instanceof byte[] bytes) {
            return Arrays.compareUnsigned(bytes, (byte[]) second);
        } else if (first instanceof Class<?> type) {
            return type.getName().compareTo(((Class<?>) second).getName());
        }
        return first.getClass().isArray()
                ? Arrays.compare(elements(first), elements(second), Sample::compare)
                : ((Comparable<Object>) first).compareTo(second);
    }

    static Object[] elements(Object array) {
        Object[] elements = new Object[Array.getLength(array)];
        Arrays.setAll(elements, index -> Array.get(array, index));
        return elements;
    }

    @Override
    public String toString() {
        return name;
    }
}
