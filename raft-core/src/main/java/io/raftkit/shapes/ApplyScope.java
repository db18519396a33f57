package io.raftkit.shapes;

/** Tells the codecs that a thread applies an entry or restores a snapshot, where all releases must act alike. */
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
