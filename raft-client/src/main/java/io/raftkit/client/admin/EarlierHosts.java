package io.raftkit.client.admin;

import io.raftkit.client.HostReport;
import io.raftkit.deployment.HostContext;
import io.raftkit.deployment.HostFacts;
import io.raftkit.deployment.ReplicaFacts;
import io.raftkit.error.RaftException;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Adapts hosts before 0.4.0, which send a {@link HostReport} instead of {@link HostFacts}, and cannot run a job's
 * {@code Step}s.
 */
public final class EarlierHosts {
    /** The placeholder for member addresses, which these hosts do not report. */
    public static final String NO_ADDRESS = "unknown";

    private EarlierHosts() {}

    /** Converts an old host's report. All terms and indexes are 0, and all members count as voters. */
    public static HostFacts facts(HostReport report) {
        List<ReplicaFacts> replicas = report.replicas().stream()
                .map(each -> new ReplicaFacts(
                        each.group(), Incarnation.UNKNOWN, status(report.host(), each), each.problem()))
                .toList();
        return new HostFacts(new Endpoint(report.host(), report.address()), "", false, Integer.MAX_VALUE, replicas)
                .with(HostContext.OF_EARLIER_RELEASE);
    }

    private static @Nullable NodeStatus status(NodeId host, HostReport.Replica replica) {
        List<Member> members = replica.members().stream()
                .map(id -> new Member(id, NO_ADDRESS, Incarnation.UNKNOWN))
                .toList();
        Configuration configuration = new Configuration(ClusterId.NONE, members);
        return replica.role() == null
                ? null
                : new NodeStatus(host, replica.role(), 0, replica.leader(), 0, 0, 0, 0, 0, configuration, 0);
    }

    /** The failure for a job step that is addressed to an old host. */
    public static RaftException needsUpgrade(NodeId host) {
        return FailureCode.UNSUPPORTED.failure(
                "host " + host + " runs a release before 0.4.0, which cannot run jobs: upgrade it");
    }
}
