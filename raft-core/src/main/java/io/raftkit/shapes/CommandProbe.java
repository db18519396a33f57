package io.raftkit.shapes;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the layer that reads a command, and the bytes that reach it. Wrappers may route and unpack commands, and only
 * {@link StateMachine#check} passes through them without changing the state.
 */
public final class CommandProbe {
    private static final ThreadLocal<@Nullable List<Arrival>> CURRENT = new ThreadLocal<>();

    /** A command as a layer receives it. */
    public record Arrival(SchemaProvider layer, Bytes command) {}

    private CommandProbe() {}

    /** Nothing arrives if a wrapper refuses the command. */
    public static List<Arrival> arrivals(StateMachine machine, Bytes command) {
        List<Arrival> arrivals = new ArrayList<>();
        CURRENT.set(arrivals);
        try {
            var unused = machine.check(command);
            return arrivals;
        } catch (RuntimeException e) {
            return List.of();
        } finally {
            CURRENT.remove();
        }
    }

    /** Whether this thread only probes, so that the layer need not check the command. */
    public static boolean intercepts(SchemaProvider layer, Bytes command) {
        List<Arrival> arrivals = CURRENT.get();
        return arrivals != null && arrivals.add(new Arrival(layer, command));
    }
}
