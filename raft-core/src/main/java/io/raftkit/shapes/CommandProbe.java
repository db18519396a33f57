package io.raftkit.shapes;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which nested state machine (layer) would decode a command, and which bytes it would receive. Wrappers may
 * route and unpack commands, so the probe calls {@link StateMachine#check}: no other call sends a command through the
 * wrappers without changing the state.
 *
 * <p>A thread-local scope marks that call as a probe. Set by {@code ReplicatedState}, {@code LocalSchemas} and
 * {@code TypedCommand}. Read by {@code ProtocolStateMachine}.
 */
public final class CommandProbe {
    private static final ThreadLocal<@Nullable List<Arrival>> CURRENT = new ThreadLocal<>();

    /** The bytes of a command as a nested state machine ({@code layer}) receives them. */
    public record Arrival(SchemaProvider layer, Bytes command) {}

    private CommandProbe() {}

    /**
     * Returns the nested state machines that the command reaches, each with the bytes it receives; empty if a wrapper
     * rejects the command.
     */
    public static List<Arrival> arrivals(StateMachine machine, Bytes command) {
        List<Arrival> arrivals = new ArrayList<>();
        CURRENT.set(arrivals);
        try {
            var _ = machine.check(command);
            return List.copyOf(arrivals);
        } catch (RuntimeException e) {
            return List.of();
        } finally {
            CURRENT.remove();
        }
    }

    /**
     * If this thread is running {@link #arrivals}, records that the command has reached the layer, and returns true.
     * The layer then skips its real check.
     */
    public static boolean intercepts(SchemaProvider layer, Bytes command) {
        List<Arrival> arrivals = CURRENT.get();
        return arrivals != null && arrivals.add(new Arrival(layer, command));
    }
}
