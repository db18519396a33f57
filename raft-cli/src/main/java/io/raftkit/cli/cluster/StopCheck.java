package io.raftkit.cli.cluster;

import io.raftkit.client.jobs.Survey;
import io.raftkit.client.verdict.Verdict;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/** Asks the servers for {@code status --can-stop}, and fails with the objection of their {@link Verdict}. */
final class StopCheck {
    private static final int CATCH_UP_MILLIS = 500;

    /** A replica's health names its lag after at most four election timeouts, of 1 s by default. */
    private static final int HEALTH_MILLIS = 5000;

    /** Asks the servers. */
    interface Sample {
        Map<String, Verdict> take() throws IOException;
    }

    /** Lets time pass between two samples. */
    interface Pause {
        void take(long millis) throws InterruptedException;
    }

    private StopCheck() {}

    static void ofCluster(ClusterAccess cluster, NodeId id) throws IOException, InterruptedException {
        check(id, TimeUnit.MILLISECONDS::sleep, () -> {
            Map<String, ServerView> servers = cluster.servers();
            Verdict verdict = ServerView.verdict(servers, cluster.members());
            if (verdict.kind() == Verdict.Kind.UNKNOWN) {
                throw new IOException("do not stop " + id + ": the cluster " + verdict.text());
            }
            if (!verdict.configuration().concerns(id)) {
                throw new IOException(id + " is not a member: see 'raftkit member list'");
            }
            return Map.of("the cluster", verdict);
        });
    }

    static void ofHosts(HostsAccess hosts, LostHosts lost, NodeId id) throws IOException, InterruptedException {
        check(id, TimeUnit.MILLISECONDS::sleep, () -> {
            Survey survey = hosts.survey();
            if (!survey.hosts().containsKey(id) && !survey.silent().containsKey(id)) {
                throw new IOException("host " + id + " is not known: see 'raftkit status'");
            }
            lost.requireComplete(survey, "all groups must be checked before " + id + " stops");
            return survey.verdicts();
        });
    }

    /**
     * Under writes, each follower lags a little. It counts if it soon reaches what was committed at first. Without
     * indexes, the majority must be healthy now, and still when a lag would show.
     */
    static void check(NodeId id, Pause pause, Sample sample) throws IOException, InterruptedException {
        Map<String, Verdict> first = sample.take();
        boolean mayHideLag = first.values().stream().anyMatch(verdict -> verdict.mayHideLag(id));
        if (mayHideLag) {
            requireNoObjection(id, first, name -> 0);
        } else if (Verdict.objectionToStop(id, first, name -> committed(first, name))
                .isEmpty()) {
            return;
        }
        pause.take(mayHideLag ? HEALTH_MILLIS : CATCH_UP_MILLIS);
        Map<String, Verdict> second = sample.take();
        requireNoObjection(id, second, name -> committed(committed(first, name) > 0 ? first : second, name));
    }

    private static long committed(Map<String, Verdict> groups, String name) {
        Verdict verdict = groups.get(name);
        return verdict == null ? 0 : verdict.committed();
    }

    private static void requireNoObjection(NodeId id, Map<String, Verdict> groups, ToLongFunction<String> index)
            throws IOException {
        Optional<String> objection = Verdict.objectionToStop(id, groups, index);
        if (objection.isPresent()) {
            throw new IOException("do not stop " + id + ": " + objection.get() + ". See 'raftkit status'");
        }
    }
}
