package io.raftkit.typed;

import io.raftkit.typed.json.Contents;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Refuses commands with a Kotlin {@code object} that the state machine would not recognize.
 *
 * <p>Jackson decodes an object as a second instance. That matches {@code is Reset ->}, but not {@code Reset ->}, so an
 * exhaustive {@code when} throws and stops every node. Decoding it as the singleton would change how committed entries
 * are applied, and refusing all objects would break the applications that use {@code is}. Only the state machine's
 * class file shows which form it uses.
 */
final class KotlinObjects {
    // Tags of constants (JVMS 4.4) and instructions (JVMS 6.5).
    private static final int UTF8 = 1;
    private static final int CLASS = 7;
    private static final int FIELD = 9;
    private static final int METHOD = 10;
    private static final int NAME_AND_TYPE = 12;
    private static final char IF_SAME = 0xa5;
    private static final char IF_NOT_SAME = 0xa6;
    private static final char GET_STATIC = 0xb2;
    private static final char INVOKE_STATIC = 0xb8;
    private static final char INSTANCE_OF = 0xc1;

    private record Constant(int tag, String text, int first, int second) {}

    /**
     * The {@code INSTANCE} field of each Kotlin object that lacks {@code equals}, and that the state machine matches by
     * equality but never with {@code is}.
     */
    private final Map<Class<?>, Field> singletons = new HashMap<>();

    KotlinObjects(Class<?> machine) {
        Set<String> compared = new HashSet<>();
        Set<String> testedByType = new HashSet<>();
        try {
            for (Class<?> each = machine; each != null; each = each.getSuperclass()) {
                if (Arrays.stream(each.getDeclaredAnnotations())
                        .anyMatch(mark -> mark.annotationType().getName().equals("kotlin.Metadata"))) {
                    scan(each, compared, testedByType);
                }
            }
            compared.removeAll(testedByType);
            for (String name : compared) {
                Class<?> type = Class.forName(name.replace('/', '.'), false, machine.getClassLoader());
                if (!Contents.hasEquals(type)) {
                    singletons.put(type, type.getDeclaredField("INSTANCE"));
                }
            }
        } catch (IOException | ReflectiveOperationException | LinkageError e) {
            singletons.clear(); // the class files cannot be analysed, so no command is refused
        }
    }

    /** Whether no Kotlin object is affected, so that commands need no check. */
    boolean isEmpty() {
        return singletons.isEmpty();
    }

    void check(Object command) {
        for (Object part : Contents.of(command)) {
            Field instance = singletons.get(part.getClass());
            if (instance != null && !Contents.get(instance, part).orElse(part).equals(part)) {
                String name = part.getClass().getSimpleName();
                throw new IllegalArgumentException("the Kotlin object " + name + " is decoded as a second instance,"
                        + " which the state machine's comparison with " + name + " would not match. Declare it as"
                        + " \"data object " + name + "\", or match it with \"is " + name + "\"");
            }
        }
    }

    private static void scan(Class<?> type, Set<String> compared, Set<String> testedByType) throws IOException {
        Constant[] pool;
        String code;
        try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            if (file == null) {
                throw new IOException(type + " has no class file");
            }
            pool = constants(new DataInputStream(file));
            code = new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
        }
        Set<String> comparisons = new HashSet<>(Set.of(String.valueOf(IF_SAME), String.valueOf(IF_NOT_SAME)));
        Map<String, String> loads = new HashMap<>();
        for (int i = 1; i < pool.length; i++) {
            Constant each = pool[i];
            String operand = new String(new char[] {(char) (i >> 8), (char) (i & 0xff)});
            if (each.tag == CLASS && code.contains(INSTANCE_OF + operand)) {
                testedByType.add(pool[each.first].text);
            } else if (each.tag == METHOD && pool[pool[each.second].first].text.equals("areEqual")) {
                comparisons.add(INVOKE_STATIC + operand);
            } else if (each.tag == FIELD && pool[pool[each.second].first].text.equals("INSTANCE")) {
                loads.put(GET_STATIC + operand, pool[pool[each.first].first].text);
            }
        }
        loads.forEach((load, owner) -> {
            if (comparisons.stream().anyMatch(comparison -> code.contains(load + comparison))) {
                compared.add(owner);
            }
        });
    }

    private static Constant[] constants(DataInputStream in) throws IOException {
        in.skipNBytes(8); // magic number and version
        Constant[] pool = new Constant[in.readUnsignedShort()];
        Arrays.fill(pool, new Constant(0, "", 0, 0));
        for (int i = 1; i < pool.length; i++) {
            int tag = in.readUnsignedByte();
            switch (tag) {
                case UTF8 -> pool[i] = new Constant(tag, in.readUTF(), 0, 0);
                case CLASS -> pool[i] = new Constant(tag, "", in.readUnsignedShort(), 0);
                case FIELD, METHOD, NAME_AND_TYPE ->
                    pool[i] = new Constant(tag, "", in.readUnsignedShort(), in.readUnsignedShort());
                case 8, 16, 19, 20 -> in.skipNBytes(2);
                case 15 -> in.skipNBytes(3);
                case 3, 4, 11, 17, 18 -> in.skipNBytes(4);
                case 5, 6 -> { // a long or a double takes two slots of the constant pool
                    in.skipNBytes(8);
                    i++;
                }
                default -> throw new IOException("a class file has the unknown constant pool tag " + tag);
            }
        }
        return pool;
    }
}
