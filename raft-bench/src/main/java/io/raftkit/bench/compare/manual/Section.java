package io.raftkit.bench.compare.manual;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A command whose results are part of {@code docs/PERFORMANCE.md}.
 *
 * @param name in the option {@code --sections} and in the page's template
 * @param command the subcommand with its arguments
 * @param brief the same for a trial, whose figures mean nothing
 * @param contenders the libraries that take turns; empty if the command writes no {@code results.json}
 * @param rounds how often each of them runs
 */
public record Section(String name, String command, String brief, List<String> contenders, int rounds) {
    private static final String SHARED_JVM = "compare --jvm-for workload ";
    private static final String NETWORK = SHARED_JVM + "--processes --outstanding 1,64,4096 --warmup 42s --window 5s";
    private static final String GROUPS = "compare --groups 0,100 --heap 4g --warmup 80s --window 10s";

    /** All sections. Together they take about an hour on two cores. */
    public static final List<Section> ALL = List.of(
            turns(
                    "writes",
                    2,
                    "raftkit,raftkit-nonblocking,raftkit-no-snapshots,jraft-defaults,jraft,microraft",
                    SHARED_JVM + "--keys 100000 --fill --heap 6g --warmup 30s --window 5s"),
            turns(
                    "million",
                    1,
                    "raftkit,raftkit-no-snapshots",
                    SHARED_JVM + "--outstanding 64,1024 --keys 1000000 --fill --heap 6g --warmup 10s --window 75s"),
            turns(
                    "reads",
                    2,
                    "raftkit,jraft,microraft",
                    SHARED_JVM + "--workloads linearizable --warmup 12s --window 2s"),
            turns("lease", 1, "raftkit,jraft", SHARED_JVM + "--workloads lease --warmup 6s --window 1s"),
            turns("processes", 1, "raftkit", NETWORK),
            turns("tls", 1, "raftkit", NETWORK + " --tls --round-trip 0,1,20"),
            turns(
                    "state",
                    2,
                    "raftkit,raftkit-rocksdb,raftkit-disk,jraft-rocksdb",
                    "compare --outstanding 64 --value 100 --keys 10000000 --random-keys"
                            + " --heap 6g --warmup 15s --window 15s"),
            turns(
                    "sessions",
                    1,
                    "raftkit,raftkit-session,raftkit-client",
                    SHARED_JVM + "--outstanding 64,1024 --warmup 20s --window 5s"),
            turns("groups", 1, "raftkit,jraft", GROUPS + " --outstanding 1024"),
            turns("crowd", 1, "raftkit", GROUPS + " --outstanding 8192"),
            turns(
                    "neighbours",
                    1,
                    "raftkit",
                    "compare --groups 0,1 --idle-groups 1000 --outstanding 1024 --warmup 50s --window 10s"),
            once(
                    "idle",
                    "groups --groups 1000,10000 --settle 1m",
                    "groups --groups 20 --settle 1s --window 1s --heap 512m"),
            turns("long", 1, "raftkit", "compare --outstanding 1024 --keys 1000 --heap 512m --warmup 20s --window 60s"),
            turns("latency", 1, "raftkit", "latency --warmup 10s --window 8s"),
            once(
                    "failover",
                    "failover --faults killed,silent --repeats 10 --settle 2s",
                    "failover --faults killed,silent --repeats 1 --settle 1s --heap 512m"),
            once("servers", "servers --warmup 60s --rounds 2", "servers --warmup 2s --window 1s --rounds 1 --keys 100"),
            once("snapshots", "snapshot-under-load 256 16", "snapshot-under-load 16 16"),
            once("join", "join 2048 3", "join 32 1"),
            once("transport", "transport 9 64", "transport 1 64"));

    /** One start of the command: one library in one round. */
    record Turn(String contender, int round) {}

    private static Section turns(String name, int rounds, String contenders, String command) {
        String brief = command + " --keys 1000 --heap 1g --warmup 1s --window 1s";
        return new Section(name, command, brief, List.of(contenders.split(",", -1)), rounds);
    }

    private static Section once(String name, String command, String brief) {
        return new Section(name, command, brief, List.of(), 1);
    }

    boolean hasReport() {
        return !contenders.isEmpty();
    }

    /** The same as a trial. */
    public Section briefly() {
        return new Section(name, brief, brief, contenders, 1);
    }

    /** The same with at most so many rounds. */
    public Section limitedTo(int most) {
        return new Section(name, command, brief, contenders, Math.min(rounds, most));
    }

    /** All turns in their order. Each round starts with another library. */
    List<Turn> turns() {
        List<String> order = new ArrayList<>(hasReport() ? contenders : List.of(name));
        List<Turn> turns = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            for (String contender : order) {
                turns.add(new Turn(contender, round));
            }
            Collections.rotate(order, -1);
        }
        return turns;
    }

    /** One command line that measures the same as all turns. */
    String commandLine() {
        return hasReport()
                ? command + " --rounds " + rounds + " --contenders " + String.join(",", contenders)
                : command;
    }
}
