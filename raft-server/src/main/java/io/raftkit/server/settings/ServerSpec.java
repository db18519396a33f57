package io.raftkit.server.settings;

import io.raftkit.RaftHostBuilder;
import io.raftkit.model.Endpoint;
import io.raftkit.model.HostLimits;
import io.raftkit.model.NodeId;
import io.raftkit.recovery.Restore;
import io.raftkit.server.setup.BadInputException;
import io.raftkit.server.setup.ConflictingSettingsException;
import io.raftkit.server.setup.ServerPlan;
import io.raftkit.server.setup.Spelling;
import io.raftkit.storage.mapdb.MapDbOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The checked settings of a server. A running server reads nothing else, so its builder cannot change it.
 *
 * @param warnings one line for each setting that has no effect
 */
public record ServerSpec(
        NetworkSpec network,
        SecuritySpec security,
        ApplicationSpec application,
        StoreSpec stores,
        Spelling spelling,
        List<String> warnings) {
    /** The options of the host's builder that the server sets itself, overriding any value from {@code host(..)}. */
    private static final Set<String> OWN = Set.of("id", "address", "deployment", "groups", "transport", "config");

    /**
     * Checks the settings. It reads the files that they name, and changes none.
     *
     * @throws BadInputException if a setting is missing, wrong or not safe
     * @throws ConflictingSettingsException if settings do not fit together
     */
    public static ServerSpec of(GivenSettings given, Spelling spelling) {
        RemovedSettings.refuseSystemProperties();
        ServerPlan plan = Plans.of(given);
        SecuritySpec security = SecuritySpec.of(given, plan.self(), spelling);
        NetworkSpec network = NetworkSpec.of(given, plan, security.peers());
        ApplicationSpec application = ApplicationSpec.of(given);
        StoreSpec stores = StoreSpec.of(given, plan.self().id());
        List<String> warnings = Stream.concat(
                        given.withoutEffect().stream().map(line -> line.in(spelling)),
                        given.node().givenParts().stream().map(part -> overridden("node", part)))
                .toList();
        return new ServerSpec(network, security, application, stores, spelling, warnings);
    }

    /** Warnings about ineffective settings in {@code host(..)}. Separate because that callback runs only at startup. */
    public List<String> warningsAbout(RaftHostBuilder host) {
        List<String> parts = host.givenParts();
        List<String> lines = new ArrayList<>();
        parts.stream().filter(OWN::contains).forEach(part -> lines.add(overridden("host", part)));
        if (parts.contains("limits")
                && application.runs() instanceof ApplicationSpec.Groups groups
                && !groups.limits().equals(HostLimits.DEFAULTS)) {
            lines.add(spelling.text("limits(..) in host(..) replaces settings such as {hostMaxGroups}"));
        }
        if (parts.contains("log") && !stores.logOptions().equals(MapDbOptions.defaults())) {
            lines.add(spelling.text("log(..) in host(..) replaces settings such as {segmentBytes}"));
        }
        return lines;
    }

    /** The parameters for restoring a backup on this server, as an initial member of a new cluster. */
    public Restore restoring(GivenSettings given) {
        if (plan().joins() || given.has(Settings.GROUPS) || given.get(Settings.IN_MEMORY)) {
            throw new IllegalArgumentException("a backup can be restored only on an initial member of a new cluster:"
                    + " leave out join(..) and inMemory(). For a group, pass its running host to Backups.restore");
        }
        List<Endpoint> members = Stream.concat(Stream.of(plan().self().endpoint()), plan().others().stream())
                .sorted(Comparator.comparing(Endpoint::id))
                .toList();
        return Restore.among(given.get(Settings.GROUP), id(), members);
    }

    private static String overridden(String builder, String part) {
        return part + "(..) in " + builder + "(..) has no effect: set it on the builder of the server";
    }

    public ServerPlan plan() {
        return network.plan();
    }

    public NodeId id() {
        return plan().self().id();
    }
}
