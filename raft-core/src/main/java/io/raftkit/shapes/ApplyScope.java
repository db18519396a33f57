package io.raftkit.shapes;

/**
 * Marks a thread that is applying an entry or restoring a snapshot. Codecs skip their newer checks on such a thread,
 * because all releases must produce the same state.
 *
 * <p>Set by {@code ReplicatedState} around {@code apply}, and by {@code SnapshotScope} around {@code restore}. Read by
 * {@code CommandScope}, {@code Objections}, {@code OmittedFields} and {@code ProtobufCodec}.
 */
public final class ApplyScope {
    private static final ThreadLocal<boolean[]> ENTERED = ThreadLocal.withInitial(() -> new boolean[1]);

    private ApplyScope() {}

    /** Runs work that changes the replicated state. */
    public static <T, E extends Exception> T run(SnapshotScope.Work<T, E> work) throws E {
        boolean[] entered = ENTERED.get();
        boolean outer = entered[0];
        entered[0] = true;
        try {
            return work.run();
        } finally {
            entered[0] = outer;
        }
    }

    public static boolean isEntered() {
        return ENTERED.get()[0];
    }
}
