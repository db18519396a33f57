package io.raftkit.runtime;

import io.raftkit.runtime.startup.NodePorts;
import io.raftkit.spi.Admission;
import io.raftkit.spi.Transport;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The way by which other servers join a {@code RaftNode}, or the groups of a {@code RaftHost}. A member can read and
 * change everything, so a client port with tokens checks that its clients cannot take this way. Thread-safe.
 */
public final class Entrance {
    private static final Map<Class<?>, Function<Object, Entrance>> FINDERS = new ConcurrentHashMap<>();

    /** Rules that a framework derives from its settings. */
    public interface DerivedAdmission extends Admission {
        /** Whether any of these settings concerns joining. */
        boolean isChosen();
    }

    private final Transport transport;
    private final Supplier<List<NodeRuntime>> running;

    /** Why each node needs an admission, and how to set one; null if none does. */
    private volatile @Nullable String requirement;

    public Entrance(Transport transport, Supplier<List<NodeRuntime>> running) {
        this.transport = transport;
        this.running = running;
    }

    /** Registers an accessor behind {@link #of}, for a class whose public API must not expose this type. */
    public static <T> void findWith(Class<T> owner, Function<T, Entrance> finder) {
        FINDERS.put(owner, each -> finder.apply(owner.cast(each)));
    }

    public static Entrance of(Object nodeOrHost) {
        return Objects.requireNonNull(FINDERS.get(nodeOrHost.getClass())).apply(nodeOrHost);
    }

    public Transport transport() {
        return transport;
    }

    /**
     * Requires an admission of each node that starts from now on, provided that each running node has one.
     *
     * @param reason the error for a node without an admission
     * @return whether each running node has one
     */
    public boolean requireAdmission(String reason) {
        boolean isMet =
                running.get().stream().allMatch(node -> isChosen(node.ports().admission()));
        if (isMet) {
            requirement = reason;
        }
        return isMet;
    }

    /**
     * Checks the admission of a node that is about to start.
     *
     * @throws IllegalStateException if one is required, and the application has chosen none
     */
    public void check(Admission admission) {
        String reason = requirement;
        if (reason != null && !isChosen(admission)) {
            throw new IllegalStateException(reason);
        }
    }

    private static boolean isChosen(Admission admission) {
        return admission instanceof DerivedAdmission derived
                ? derived.isChosen()
                : !admission.equals(NodePorts.NO_ADMISSION_CHOSEN);
    }
}
