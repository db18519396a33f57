package io.raftkit.bench.compare.process;

import io.raftkit.bench.cluster.KeyValueMap;
import io.raftkit.bench.compare.Member;
import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.RaftLibrary;
import io.raftkit.bench.compare.ReadLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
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

    /** Arguments: the library's name, the member's number from 0, all ports separated by commas, the directory. */
    public static void main(String[] arguments) {
        exitWithParent();
        try {
            run(arguments);
        } catch (Exception | Error e) {
            e.printStackTrace(System.err);
        }
        Runtime.getRuntime().halt(1); // some libraries leave threads running
    }

    private static void run(String[] arguments) throws Exception {
        MemberConfig config = new MemberConfig(
                Integer.parseInt(arguments[1]),
                Arrays.stream(arguments[2].split(",", -1)).map(Integer::valueOf).toList(),
                Path.of(arguments[3]),
                ReadLevel.LINEARIZABLE);
        Member member = RaftLibrary.named(arguments[0]).start(config);
        System.out.println(STARTED);
        boolean hasPrinted = false;
        while (true) {
            member.requireNoFailure();
            if (!member.isLeader()) {
                hasPrinted = false;
            } else if (!hasPrinted && commits(member)) {
                hasPrinted = true;
                System.out.println(COMMITTED);
            }
            TimeUnit.MILLISECONDS.sleep(1);
        }
    }

    /** Halts this JVM at the end of its standard input, which comes when the parent process exits or is killed. */
    static void exitWithParent() {
        Thread watch = new Thread(
                () -> {
                    try {
                        System.in.readAllBytes();
                    } catch (IOException e) {
                        // The parent has ended, too.
                    }
                    Runtime.getRuntime().halt(1);
                },
                "parent watch");
        watch.setDaemon(true);
        watch.start();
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
