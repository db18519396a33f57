package io.raftkit.client.jobs;

import io.raftkit.deployment.HostFacts;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.model.NodeId;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks of the hosts that an operator names. A failed check throws an {@link InvalidRequestException}. */
public final class HostPreconditions {
    private HostPreconditions() {}

    /** Requires that the survey knows the host, whether or not the host has answered. */
    public static void requireKnown(Survey survey, NodeId host) {
        if (!isKnown(survey, host)) {
            throw new InvalidRequestException("host " + host + " is unknown; the hosts are "
                    + Plan.names(survey.hosts().keySet())
                    + ". Check the id, or name its own address with --client or --server");
        }
    }

    private static boolean isKnown(Survey survey, NodeId host) {
        return survey.hosts().containsKey(host) || survey.silent().containsKey(host);
    }

    /**
     * A warning for each host in {@code lost} that the survey does not know. Not an error, so that a finished job can
     * be repeated.
     */
    static List<String> unknown(Survey survey, Set<NodeId> lost) {
        return lost.stream()
                .filter(host -> !isKnown(survey, host))
                .map(host -> "host " + host + " is unknown: it is replaced already, or its id is wrong")
                .toList();
    }

    /**
     * Lists the hosts that unexpectedly did not answer, preceded by any unknown ids in {@code lost}, which may be typos
     * for those hosts. Empty if all expected hosts answered.
     */
    static String gaps(Survey survey, Set<NodeId> lost) {
        List<String> gaps = survey.gaps(lost);
        return gaps.isEmpty()
                ? ""
                : Stream.concat(unknown(survey, lost).stream(), gaps.stream()).collect(Collectors.joining("; "));
    }

    public static HostFacts answering(Survey survey, NodeId host) {
        requireKnown(survey, host);
        HostFacts facts = survey.hosts().get(host);
        if (facts == null) {
            throw new InvalidRequestException(
                    "host " + host + " does not answer (" + survey.silent().get(host)
                            + "): start it, name its client port with --client, or if it is dead,"
                            + " run 'raftkit host replace " + host + "'");
        }
        return facts;
    }

    /** Requires that none of these hosts is known to have {@code neverBootstrap}, which would block a new group. */
    public static void requireBootstrap(Survey survey, Predicate<NodeId> hosts) {
        List<NodeId> refusing = survey.hosts().values().stream()
                .filter(host -> hosts.test(host.id()) && host.context().neverBootstraps())
                .map(HostFacts::id)
                .toList();
        if (!refusing.isEmpty()) {
            throw new InvalidRequestException("nothing was created, because neverBootstrap is set on "
                    + Plan.names(refusing) + ": restart each without that setting, or use other hosts");
        }
    }

    static void requireTarget(Survey survey, NodeId host) {
        if (answering(survey, host).isDrained()) {
            throw new InvalidRequestException(
                    "host " + host + " is drained, and takes no replicas: run 'raftkit host undrain " + host + "'");
        }
    }
}
