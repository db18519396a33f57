package io.raftkit.cli.cluster;

import io.raftkit.deployment.Survey;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Decides {@code status --can-stop}. Each check fails with the reason unless all majorities would remain. */
final class StopCheck {
    private static final int MAX_NAMED = 10;
    private static final int CATCH_UP_MILLIS = 500;

    /** Asks the servers. */
    private interface Sample {
        Map<String, WorkingVoters> take() throws IOException;
    }

    private StopCheck() {}

    static void ofCluster(ClusterAccess cluster, NodeId id) throws IOException, InterruptedException {
        check(id, () -> {
            WorkingVoters voters = WorkingVoters.of(cluster, cluster.servers());
            if (!voters.configuration().concerns(id)) {
                throw new IOException(id + " is not a member: see 'raftkit member list'");
            }
            return Map.of("the cluster", voters);
        });
    }

    static void ofHosts(HostsAccess hosts, LostHosts lost, NodeId id) throws IOException, InterruptedException {
        check(id, () -> {
            Survey survey = hosts.survey();
            if (!survey.hosts().containsKey(id) && !survey.silent().containsKey(id)) {
                throw new IOException("host " + id + " is not known: see 'raftkit status'");
            }
            lost.requireComplete(survey, "all groups must be checked before " + id + " stops");
            return WorkingVoters.of(survey);
        });
    }

    /** Under writes, each follower lags a little. It counts if it soon reaches what was committed at first. */
    private static void check(NodeId id, Sample sample) throws IOException, InterruptedException {
        Map<String, WorkingVoters> first = sample.take();
        if (objections(id, first, first).isEmpty()) {
            return;
        }
        TimeUnit.MILLISECONDS.sleep(CATCH_UP_MILLIS);
        List<String> objections = objections(id, first, sample.take());
        if (!objections.isEmpty()) {
            int named = Math.min(objections.size(), MAX_NAMED);
            throw new IOException("do not stop " + id + ": no majority would remain in "
                    + String.join(", ", objections.subList(0, named))
                    + (named < objections.size() ? " and " + (objections.size() - named) + " more" : "")
                    + ". See 'raftkit status'");
        }
    }

    private static List<String> objections(
            NodeId id, Map<String, WorkingVoters> first, Map<String, WorkingVoters> now) {
        List<String> objections = new ArrayList<>();
        now.forEach((name, voters) -> {
            long earlier = first.getOrDefault(name, voters).committed();
            voters.objectionToStop(id, earlier > 0 ? earlier : voters.committed())
                    .ifPresent(reason -> objections.add(name + " (" + reason + ")"));
        });
        return objections;
    }
}
