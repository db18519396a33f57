package io.raftkit.client.jobs;

import io.raftkit.deployment.HostFacts;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.model.NodeId;

/** Checks of the hosts that an operator names. Each throws an {@link InvalidRequestException}. */
final class Slips {
    private Slips() {}

    static HostFacts answering(Survey survey, NodeId host) {
        HostFacts facts = survey.hosts().get(host);
        if (facts != null) {
            return facts;
        }
        throw new InvalidRequestException(
                survey.silent().containsKey(host)
                        ? "host " + host + " does not answer ("
                                + survey.silent().get(host) + "): start it, or if it is dead,"
                                + " run 'raftkit host replace " + host + "'"
                        : "host " + host + " is unknown; the hosts are "
                                + Plan.names(survey.hosts().keySet())
                                + ". Check the id, or name its own address with --client or --server");
    }

    static void requireTarget(Survey survey, NodeId host) {
        if (answering(survey, host).isDrained()) {
            throw new InvalidRequestException(
                    "host " + host + " is drained, and takes no replicas: run 'raftkit host undrain " + host + "'");
        }
    }
}
