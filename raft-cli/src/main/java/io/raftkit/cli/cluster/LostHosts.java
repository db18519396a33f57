package io.raftkit.cli.cluster;

import io.raftkit.client.jobs.Survey;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.server.setup.BackupDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for checking that a survey (a query of all reachable hosts) has not missed any group. */
public final class LostHosts extends ExcusedHosts {
    private static final int MAX_NAMES = 10;

    @Option(
            names = "--manifest",
            paramLabel = "BACKUP",
            description = "Fail if a group in this earlier backup is not found on any reachable host. Pass the "
                    + "directory of 'backup --all-groups', or its manifest.")
    private @Nullable Path manifest;

    public boolean hasManifest() {
        return manifest != null;
    }

    /** The sorted names of the groups in the {@code --manifest} backup of which no answering host has a replica. */
    public List<String> vanished(Survey survey) throws IOException {
        if (manifest == null) {
            return List.of();
        }
        Set<String> names = new TreeSet<>(BackupDirectory.groupsIn(manifest));
        survey.groups().forEach(group -> names.remove(group.name().value()));
        return List.copyOf(names);
    }

    /** Why the {@link Survey} may have missed groups, and what the user can do; empty if there is no such doubt. */
    public Optional<String> doubt(Survey survey) throws IOException {
        List<String> vanished = vanished(survey);
        if (!vanished.isEmpty()) {
            return Optional.of("no host that answers has " + HostsSummary.count(vanished.size(), "group") + " of "
                    + manifest + ": "
                    + vanished.stream()
                            .limit(MAX_NAMES)
                            .map(Endpoint::printable)
                            .collect(Collectors.joining(", "))
                    + (vanished.size() > MAX_NAMES ? " and more" : "")
                    + ". Start their hosts, or run 'raftkit group restore BACKUP --missing'."
                    + " If you have removed them on purpose, make a new backup without --manifest");
        }
        List<String> gaps = survey.gaps(ids());
        String silent = survey.silent().keySet().stream().map(NodeId::value).collect(Collectors.joining(","));
        return gaps.isEmpty()
                ? Optional.empty()
                : Optional.of("groups may be missing, because " + String.join("; ", gaps)
                        + ". Start each host, or name its client port with --client."
                        + " To leave out groups that are only on " + silent + ", add --without " + silent
                        + "; for hosts that are gone for good, set RAFTKIT_WITHOUT");
    }

    /**
     * Fails if the survey may have missed groups (see {@link #doubt}). {@code outcome} says what the command has done.
     */
    public void requireComplete(Survey survey, String outcome) throws IOException {
        Optional<String> doubt = doubt(survey);
        if (doubt.isPresent()) {
            throw new IOException(outcome + ", but " + doubt.get());
        }
    }

    /**
     * Whether the survey has missed no group (see {@link #doubt}). Otherwise says why on standard error, which leaves
     * JSON intact.
     */
    boolean check(Survey survey, ServerOptions options) throws IOException {
        Optional<String> doubt = doubt(survey);
        doubt.ifPresent(options::error);
        return doubt.isEmpty();
    }
}
