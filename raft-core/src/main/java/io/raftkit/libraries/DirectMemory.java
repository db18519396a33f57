package io.raftkit.libraries;

import io.raftkit.model.Risk;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The JVM's limit for direct buffers, which Netty and all file channels share. It defaults to the size of the heap, but
 * buildpacks set it to 10 MiB.
 */
public final class DirectMemory {
    /** The end of every message about a lack of direct memory. */
    public static final String ADVICE = "raise -XX:MaxDirectMemorySize";

    private static final long NEEDED_BYTES = 64 << 20;

    /** Limits how many causes of an exception are inspected, because they may form a cycle. */
    private static final int MAX_CAUSES = 16;

    /** Read on first use, because that loads 80 classes. A client calls only {@link #isExhausted}, in a failover. */
    private static final class Limit {
        static final OptionalLong BYTES = readLimit();
    }

    private DirectMemory() {}

    /** Uses reflection, so that RaftKit does not require the module {@code jdk.management}. */
    private static OptionalLong readLimit() {
        try {
            Class<?> type = Class.forName("com.sun.management.HotSpotDiagnosticMXBean");
            Object bean = Class.forName("java.lang.management.ManagementFactory")
                    .getMethod("getPlatformMXBean", Class.class)
                    .invoke(null, type);
            Object option = type.getMethod("getVMOption", String.class).invoke(bean, "MaxDirectMemorySize");
            long bytes = Long.parseLong(
                    String.valueOf(option.getClass().getMethod("getValue").invoke(option)));
            return OptionalLong.of(bytes == 0 ? Runtime.getRuntime().maxMemory() : bytes);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            return OptionalLong.empty();
        }
    }

    /** The limit in bytes; empty if this runtime cannot tell. */
    public static OptionalLong limit() {
        return Limit.BYTES;
    }

    /** Whether the limit is known to be below 64 MiB. Stores then leave as much as they can to Netty. */
    public static boolean isLow() {
        return limit().orElse(NEEDED_BYTES) < NEEDED_BYTES;
    }

    /** Adds the risk of a low limit. It is equal for all components, so that a node or host lists it once. */
    public static List<Risk> withRisk(List<Risk> others) {
        if (!isLow()) {
            return others;
        }
        String description = "the JVM has only " + (limit().orElseThrow() >> 20) + " MiB of direct memory, so large"
                + " commands and answers can fail: " + ADVICE + " to at least " + (NEEDED_BYTES >> 20) + "M";
        return Stream.concat(others.stream(), Stream.of(new Risk(Risk.Kind.SETUP, description)))
                .toList();
    }

    /** A direct buffer, or a heap buffer if direct memory is low or exhausted. Pass it to {@link Pieces}. */
    public static ByteBuffer bufferForFiles(int bytes) {
        return isLow() ? ByteBuffer.allocate(bytes) : directIfPossible(bytes);
    }

    static ByteBuffer directIfPossible(int bytes) {
        try {
            return ByteBuffer.allocateDirect(bytes);
        } catch (OutOfMemoryError exhausted) {
            return ByteBuffer.allocate(bytes);
        }
    }

    /** Whether {@code failure} or one of its causes is the JDK's or Netty's error for exhausted direct memory. */
    public static boolean isExhausted(Throwable failure) {
        Throwable next = failure;
        for (int i = 0; i < MAX_CAUSES && next != null; i++, next = next.getCause()) {
            if (next instanceof OutOfMemoryError
                    && String.valueOf(next.getMessage())
                            .toLowerCase(Locale.ROOT)
                            .contains("direct")) {
                return true;
            }
        }
        return false;
    }
}
