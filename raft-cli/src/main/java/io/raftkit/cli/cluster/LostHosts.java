package io.raftkit.cli.cluster;

import io.raftkit.client.jobs.Survey;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that lets a command go on without some hosts. */
public final class LostHosts {
    @Option(
            names = "--without",
            split = ",",
            paramLabel = "HOST",
            defaultValue = "${env:RAFTKIT_WITHOUT}",
            description = "Hosts that need not answer. One that answers takes part like any other."
                    + " Groups that are only on silent hosts are not seen. Default: $RAFTKIT_WITHOUT.")
    private @Nullable List<String> hosts;

    public Set<NodeId> ids() throws IOException {
        Set<NodeId> ids = new TreeSet<>();
        for (String host : hosts == null ? List.<String>of() : hosts) {
            if (!host.isBlank()) {
                ids.add(MemberCommand.parsed(NodeId::of, host.strip()));
            }
        }
        return ids;
    }

    /** Why groups may be missing in a survey, and how to go on; empty if it is complete. */
    public Optional<String> doubt(Survey survey) throws IOException {
        List<String> gaps = survey.gaps(ids());
        String silent = survey.silent().keySet().stream().map(NodeId::value).collect(Collectors.joining(","));
        return gaps.isEmpty()
                ? Optional.empty()
                : Optional.of("groups may be missing, because " + String.join("; ", gaps)
                        + ". Start each host, or name its client port with --client."
                        + " To leave out groups that are only on " + silent + ", add --without " + silent
                        + "; for hosts that are gone for good, set RAFTKIT_WITHOUT");
    }

    /** Fails unless the survey is complete. {@code outcome} says what the command has done. */
    public void requireComplete(Survey survey, String outcome) throws IOException {
        Optional<String> doubt = doubt(survey);
        if (doubt.isPresent()) {
            throw new IOException(outcome + ", but " + doubt.get());
        }
    }

    /** Whether a survey is complete. If not, says why on standard error, which leaves JSON intact. */
    boolean check(Survey survey, ServerOptions options) throws IOException {
        Optional<String> doubt = doubt(survey);
        doubt.ifPresent(options::error);
        return doubt.isEmpty();
    }
}
