package io.raftkit.server.settings;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftkit.GroupBuilder;
import io.raftkit.RaftHost;
import io.raftkit.RaftHostBuilder;
import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.model.GroupId;
import io.raftkit.model.HostLimits;
import io.raftkit.model.RaftConfig;
import io.raftkit.server.http.RequestHandler;
import io.raftkit.server.setup.BadInputException;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.StateMachine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a server runs.
 *
 * @param routes creates the application's HTTP routes for the node, or for each group; null for none
 * @param metrics the application's meter registry; null if the server creates one
 */
public record ApplicationSpec(
        Runs runs,
        RaftConfig config,
        List<NodeListener> listeners,
        @Nullable Function<RaftNode, RequestHandler> routes,
        @Nullable MeterRegistry metrics) {
    /** One state machine, or many. */
    public sealed interface Runs {}

    /** A node that runs without a host. Its state machine is either {@code onHeap} or opened by {@code onDisk}. */
    public record Standalone(
            RaftNodeBuilder builder,
            @Nullable StateMachine onHeap,
            @Nullable Function<Path, ? extends StateMachine> onDisk,
            @Nullable Boolean localCheckpoint)
            implements Runs {}

    /**
     * A host, which runs the nodes of many Raft groups.
     *
     * @param defaults the server's settings for each group, which {@code setup} may change
     */
    public record Groups(
            Consumer<GroupBuilder> defaults,
            Consumer<GroupBuilder> setup,
            Consumer<RaftHostBuilder> host,
            GroupId deployment,
            HostLimits limits,
            boolean neverBootstraps,
            @Nullable Function<RaftHost, RequestHandler> routes)
            implements Runs {}

    static ApplicationSpec of(GivenSettings given) {
        GroupId name = given.get(Settings.GROUP);
        // Read for a standalone node too, whose builder already has these values, so that they count as effective.
        List<Consumer<GroupBuilder>> ofGroup = new ArrayList<>();
        Settings.all().forEach(setting -> forGroup(given, setting).ifPresent(ofGroup::add));
        given.find(Settings.LOCAL_CHECKPOINT).ifPresent(value -> ofGroup.add(group -> group.localCheckpoint(value)));
        boolean neverBootstraps = !given.get(Settings.IN_MEMORY) && given.get(Settings.NEVER_BOOTSTRAP);
        if (neverBootstraps) {
            given.node().neverBootstrap();
            ofGroup.add(GroupBuilder::neverBootstrap);
        }
        if (given.get(Settings.AUTO_INIT)) {
            given.node().autoInit();
        }
        Consumer<GroupBuilder> defaults = group -> ofGroup.forEach(setter -> setter.accept(group));
        return new ApplicationSpec(
                given.has(Settings.GROUPS) ? groups(given, name, defaults, neverBootstraps) : standalone(given),
                given.config(),
                given.find(Settings.LISTENER).orElse(List.of()),
                given.orNull(Settings.ROUTES),
                given.orNull(Settings.METRICS));
    }

    /** Applies the given value of a setting to a group; empty if it has no value, or groups do not take it. */
    private static <T> Optional<Consumer<GroupBuilder>> forGroup(GivenSettings given, Setting<T> setting) {
        Setting.Setters<T> setters = setting.setters();
        return setters == null
                ? Optional.empty()
                : given.find(setting).map(value -> group -> setters.group().accept(group, value));
    }

    private static Standalone standalone(GivenSettings given) {
        if (!given.has(Settings.STATE_MACHINE) && !given.has(Settings.STATE_ON_DISK)) {
            throw new BadInputException(
                    "a server needs stateMachine(..) or stateOnDisk(..), or groups(..) to host many");
        }
        if (given.has(Settings.HOST_ROUTES)
                || given.has(Settings.HOST)
                || given.has(Settings.HOST_MAX_LOG_BYTES)
                || Settings.OF_HOST.settings().stream().anyMatch(given::has)) {
            throw new BadInputException("hostRoutes(..), host(..) and the limits of a host need groups(..)");
        }
        if (given.has(Settings.ZONE)) {
            throw new BadInputException(
                    "zone applies only to a server with several groups: remove it, or set groups(..)");
        }
        return new Standalone(
                given.find(Settings.NODE).orElse(given.node()),
                given.orNull(Settings.STATE_MACHINE),
                given.orNull(Settings.STATE_ON_DISK),
                given.orNull(Settings.LOCAL_CHECKPOINT));
    }

    private static Groups groups(
            GivenSettings given, GroupId deployment, Consumer<GroupBuilder> defaults, boolean neverBootstraps) {
        if (given.has(Settings.STATE_MACHINE) || given.has(Settings.STATE_ON_DISK)) {
            throw new BadInputException(
                    "a server has either groups(..) or one state machine: set that of each group in groups(..)");
        }
        if (given.has(Settings.LOG) || given.has(Settings.SNAPSHOTS) || given.has(Settings.NODE)) {
            throw new BadInputException("log(..), snapshots(..) and node(..) are for one node:"
                    + " on a host, set them in groups(..) or host(..)");
        }
        Optional<String> zone = given.find(Settings.ZONE);
        Optional<Long> maxLogBytes = given.find(Settings.HOST_MAX_LOG_BYTES);
        Consumer<RaftHostBuilder> byName = host -> {
            zone.ifPresent(host::zone);
            maxLogBytes.ifPresent(host::maxLogBytes);
        };
        return new Groups(
                defaults,
                given.get(Settings.GROUPS),
                given.find(Settings.HOST).map(byName::andThen).orElse(byName),
                deployment,
                Settings.OF_HOST.applied(given, HostLimits.builder()).build(),
                neverBootstraps,
                given.orNull(Settings.HOST_ROUTES));
    }
}
