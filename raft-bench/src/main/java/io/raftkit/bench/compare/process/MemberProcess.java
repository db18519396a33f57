package io.raftkit.bench.compare.process;

import io.raftkit.bench.cluster.KeyValueMap;
import io.raftkit.bench.compare.Member;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Main class of one member that runs in its own process. Each time it becomes leader, it proposes a command until one
 * is committed, and then prints {@value #COMMITTED}.
 */
final class MemberProcess {
    static final String STARTED = "started";
    static final String COMMITTED = "committed as leader";

    private static final byte[] COMMAND = KeyValueMap.command(1, new byte[256]);

    private MemberProcess() {}

    public static void main(String[] arguments) {
        ChildJvm.exitWithParent();
        ChildJvm.run(arguments, (library, config, _) -> watch(library.start(config)));
    }

    private static void watch(Member member) throws InterruptedException {
        ChildJvm.send(STARTED);
        boolean hasPrinted = false;
        while (true) {
            member.requireNoFailure();
            if (!member.isLeader()) {
                hasPrinted = false;
            } else if (!hasPrinted && commits(member)) {
                hasPrinted = true;
                ChildJvm.send(COMMITTED);
            }
            TimeUnit.MILLISECONDS.sleep(1);
        }
    }

    private static boolean commits(Member member) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        AtomicBoolean committed = new AtomicBoolean();
        member.submit(COMMAND, failure -> {
            committed.set(failure == null);
            done.countDown();
        });
        return done.await(1, TimeUnit.SECONDS) && committed.get();
    }
}
