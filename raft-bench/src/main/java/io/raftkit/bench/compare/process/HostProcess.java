package io.raftkit.bench.compare.process;

import io.raftkit.bench.compare.Host;
import io.raftkit.bench.compare.Member;
import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.RaftLibrary;
import io.raftkit.bench.compare.ReadLevel;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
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

    /** The prefix of each answer, which distinguishes answers from whatever the libraries print. */
    static final String ANSWER = "answer ";

    private HostProcess() {}

    /** Arguments: those of {@link MemberProcess}, then the number of groups. */
    public static void main(String[] arguments) {
        try {
            MemberConfig config = new MemberConfig(
                    Integer.parseInt(arguments[1]),
                    Arrays.stream(arguments[2].split(",", -1))
                            .map(Integer::valueOf)
                            .toList(),
                    Path.of(arguments[3]),
                    ReadLevel.LINEARIZABLE);
            int count = Integer.parseInt(arguments[4]);
            Host host = RaftLibrary.named(arguments[0]).startHost(config, count);
            List<Member> groups = GroupStarter.start(List.of(host), count).stream()
                    .flatMap(List::stream)
                    .toList();
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                System.out.println(ANSWER + answer(groups, line));
            }
        } catch (Exception | Error e) {
            e.printStackTrace(System.err);
        }
        Runtime.getRuntime().halt(1); // some libraries leave threads running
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
