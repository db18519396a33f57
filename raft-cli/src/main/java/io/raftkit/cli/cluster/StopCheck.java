package io.raftkit.cli.cluster;

import io.raftkit.client.jobs.Survey;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongBiFunction;

/** Decides {@code status --can-stop}. Each check fails with the reason unless all majorities would remain. */
final class StopCheck {
    private static final int MAX_NAMED = 10;
    private static final int CATCH_UP_MILLIS = 500;

    /** A replica's health names its lag after at most four election timeouts, of 1 s by default. */
    private static final int HEALTH_MILLIS = 5000;

    /** Asks the servers. */
    interface Sample {
        Map<String, WorkingVoters> take() throws IOException;
    }

    /** Lets time pass between two samples. */
    interface Pause {
        void take(long millis) throws InterruptedException;
    }

    private StopCheck() {}

    static void ofCluster(ClusterAccess cluster, NodeId id) throws IOException, InterruptedException {
        check(id, TimeUnit.MILLISECONDS::sleep, () -> {
            WorkingVoters voters = WorkingVoters.of(cluster, cluster.servers());
            if (!voters.configuration().concerns(id)) {
                throw new IOException(id + " is not a member: see 'raftkit member list'");
            }
            return Map.of("the cluster", voters);
        });
    }

    static void ofHosts(HostsAccess hosts, LostHosts lost, NodeId id) throws IOException, InterruptedException {
        check(id, TimeUnit.MILLISECONDS::sleep, () -> {
            Survey survey = hosts.survey();
            if (!survey.hosts().containsKey(id) && !survey.silent().containsKey(id)) {
                throw new IOException("host " + id + " is not known: see 'raftkit status'");
            }
            lost.requireComplete(survey, "all groups must be checked before " + id + " stops");
            return WorkingVoters.of(survey);
        });
    }

    /**
     * Under writes, each follower lags a little. It counts if it soon reaches what was committed at first. Without
     * indexes, the majority must be healthy now, and still when a lag would show.
     */
    static void check(NodeId id, Pause pause, Sample sample) throws IOException, InterruptedException {
        Map<String, WorkingVoters> first = sample.take();
        ToLongBiFunction<String, WorkingVoters> committed = (name, voters) -> {
            long earlier = first.getOrDefault(name, voters).committed();
            return earlier > 0 ? earlier : voters.committed();
        };
        boolean mayHideLag = first.values().stream().anyMatch(voters -> voters.mayHideLag(id));
        if (!mayHideLag && objections(id, first, committed).isEmpty()) {
            return;
        }
        if (mayHideLag) {
            requireNone(id, objections(id, first, (name, voters) -> 0));
        }
        pause.take(mayHideLag ? HEALTH_MILLIS : CATCH_UP_MILLIS);
        requireNone(id, objections(id, sample.take(), committed));
    }

    private static void requireNone(NodeId id, List<String> objections) throws IOException {
        if (!objections.isEmpty()) {
            int named = Math.min(objections.size(), MAX_NAMED);
            throw new IOException("do not stop " + id + ": no majority would remain in "
                    + String.join(", ", objections.subList(0, named))
                    + (named < objections.size() ? " and " + (objections.size() - named) + " more" : "")
                    + ". See 'raftkit status'");
        }
    }

    private static List<String> objections(
            NodeId id, Map<String, WorkingVoters> now, ToLongBiFunction<String, WorkingVoters> index) {
        List<String> objections = new ArrayList<>();
        now.forEach((name, voters) -> voters.objectionToStop(id, index.applyAsLong(name, voters))
                .ifPresent(reason -> objections.add(name + " (" + reason + ")")));
        return objections;
    }
}
