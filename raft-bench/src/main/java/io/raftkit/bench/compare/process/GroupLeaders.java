package io.raftkit.bench.compare.process;

import io.raftkit.bench.cluster.Completion;
import io.raftkit.bench.compare.Member;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;

/** The leaders of all groups, as if they were one: each key belongs to one of the busy groups. */
final class GroupLeaders implements Member {
    /**
     * On average, one in this many requests looks up its group's leader again, because hosts rebalance leaders while
     * the load runs.
     */
    private static final int REQUESTS_PER_CHECK = 256;

    private final List<List<Member>> groups;
    private final AtomicReferenceArray<Member> leaders;

    /** Takes the members of each group. The first {@code busy} groups get the requests. */
    GroupLeaders(List<List<Member>> groups, int busy) {
        this.groups = List.copyOf(groups);
        this.leaders = new AtomicReferenceArray<>(
                groups.stream().limit(busy).map(members -> members.get(0)).toArray(Member[]::new));
    }

    /** Whether every group has a leader, the idle ones too. */
    @Override
    public boolean isLeader() {
        return IntStream.range(0, groups.size()).allMatch(this::findLeader);
    }

    private boolean findLeader(int group) {
        for (Member member : groups.get(group)) {
            if (member.isLeader()) {
                if (group < leaders.length()) {
                    leaders.set(group, member);
                }
                return true;
            }
        }
        return false;
    }

    private Member leaderOf(long key) {
        int group = (int) (key % leaders.length());
        if (ThreadLocalRandom.current().nextInt(REQUESTS_PER_CHECK) == 0) {
            var _ = findLeader(group);
        }
        return leaders.get(group);
    }

    @Override
    public void submit(byte[] command, Completion completion) {
        leaderOf(ByteBuffer.wrap(command).getLong()).submit(command, completion);
    }

    @Override
    public void read(long key, Completion completion) {
        leaderOf(key).read(key, completion);
    }

    @Override
    public void requireNoFailure() {
        groups.forEach(members -> members.forEach(Member::requireNoFailure));
    }

    @Override
    public void close() {
        // InProcessCluster closes the hosts, which stops their members.
    }
}
