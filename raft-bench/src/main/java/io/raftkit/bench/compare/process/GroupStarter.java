package io.raftkit.bench.compare.process;

import io.raftkit.bench.compare.Host;
import io.raftkit.bench.compare.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Starts the groups of hosts, several at a time, because a creation mostly waits for the disk. */
final class GroupStarter {
    private static final int AT_A_TIME = 8;

    private GroupStarter() {}

    /** Starts {@code count} groups on all hosts. Returns the members of each group, in the order of the hosts. */
    static List<List<Member>> start(List<Host> hosts, int count) throws ExecutionException, InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(AT_A_TIME);
        try {
            List<Future<List<Member>>> starting = new ArrayList<>();
            for (int group = 0; group < count; group++) {
                String name = "g" + group;
                starting.add(threads.submit(() -> start(hosts, name)));
            }
            List<List<Member>> groups = new ArrayList<>();
            for (Future<List<Member>> group : starting) {
                groups.add(group.get());
            }
            return groups;
        } finally {
            threads.shutdownNow();
        }
    }

    /**
     * Starts one group on all hosts. Starting host by host would leave many members waiting for their peers, which
     * slows down the start of the remaining ones.
     */
    private static List<Member> start(List<Host> hosts, String group) throws Exception {
        List<Member> members = new ArrayList<>();
        for (Host host : hosts) {
            members.add(host.start(group));
        }
        return members;
    }
}
