package io.raftkit.bench.compare.process;

import io.raftkit.bench.compare.Member;
import java.lang.management.ManagementFactory;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;

/**
 * Main class of a host with idle groups. It answers each question on its standard input with one line, does nothing in
 * between, and exits when that input ends.
 */
public final class HostProcess {
    /** Asks which groups the host leads. The answer is a {@link BitSet} in Base64. */
    static final String LEADS = "leads";

    /** Asks for the bytes on the heap after a full collection. */
    public static final String HEAP = "heap";

    /** Asks for the number of Java threads. */
    public static final String THREADS = "threads";

    /** Asks for the milliseconds that the JIT compilers have taken. */
    public static final String COMPILING = "compiling";

    private HostProcess() {}

    public static void main(String[] arguments) {
        ChildJvm.run(arguments, (library, config, count) -> {
            List<Member> groups = GroupStarter.start(List.of(library.startHost(config, count)), count).stream()
                    .flatMap(List::stream)
                    .toList();
            ChildJvm.answerEach(question -> answer(groups, question));
        });
    }

    private static String answer(List<Member> groups, String question) {
        if (question.equals(HEAP)) {
            System.gc();
            return String.valueOf(
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        if (question.equals(THREADS)) {
            return String.valueOf(ManagementFactory.getThreadMXBean().getThreadCount());
        }
        if (question.equals(COMPILING)) {
            return String.valueOf(ManagementFactory.getCompilationMXBean().getTotalCompilationTime());
        }
        BitSet leads = new BitSet();
        for (int group = 0; group < groups.size(); group++) {
            leads.set(group, groups.get(group).isLeader());
        }
        return Base64.getEncoder().encodeToString(leads.toByteArray());
    }
}
