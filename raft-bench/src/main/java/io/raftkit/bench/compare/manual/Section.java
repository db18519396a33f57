package io.raftkit.bench.compare.manual;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A command that {@code performance} runs, usually for {@code docs/reference/PERFORMANCE.md}.
 *
 * @param name in the option {@code --sections} and in the page's template
 * @param command the subcommand with its arguments
 * @param brief the same for a trial, whose figures mean nothing
 * @param contenders the libraries that take turns; empty if the command writes no {@code results.json}
 * @param rounds how often each of them runs
 */
public record Section(String name, String command, String brief, List<String> contenders, int rounds) {
    /** Options of all sections in {@link #ALL} that compare libraries. The manual omits them from each command. */
    static final String SHARED = "--jvm-for workload --side-by-side --windows 3";

    /** With one thread each, the compilers of four JVMs on two busy cores need minutes. */
    private static final String COMPILERS = " --jvm-options=-XX:CICompilerCount=9";

    /** A large bank needs long windows, or a single snapshot decides the result. */
    private static final String LARGE_BANK = "compare --clients 1 --outstanding 1024 --keys ";

    private static final String STATE = "compare --outstanding 64 --value 100 --keys 10000000 --random-keys"
            + " --jvm-options=-XX:+AlwaysPreTouch --warmup 20s --window 3s --windows 9";
    private static final String SERVED = "compare --value 16 --window 5s ";
    private static final String ENGINE = "compare --keys 100000 --fill --heap 4g --warmup 45s --window 3s ";
    private static final String READS = "compare --outstanding 1,64,1024 --window 2s --workloads ";

    /** Short, because SOFAJRaft runs without snapshots: its three logs keep every value. */
    private static final String LARGE_VALUES =
            "compare --value 65536 --keys 200 --outstanding 64 --heap 4g --warmup 12s --window 2s";

    private static final int MAX_ROUNDS = 2;

    /**
     * All sections of {@code PERFORMANCE.md}, the most important first. One round takes about an hour on two cores.
     */
    public static final List<Section> ALL = List.of(
            turns("bank", "raftkit-bank", "latency --clients 1 --window 4s --keys 100000 --warmup 100s" + COMPILERS),
            turns("bank-million", "raftkit-bank", LARGE_BANK + "1000000 --warmup 110s --window 20s" + COMPILERS),
            turns(
                    "bank-ten-million",
                    "raftkit-bank",
                    LARGE_BANK + "10000000 --heap 2500m --warmup 130s --window 50s" + COMPILERS),
            turns(
                    "rivals",
                    "raftkit-bank-shared,raftkit-bank,raftkit-json,jraft-rpc",
                    SERVED + "--clients 64 --keys 100000 --outstanding 64 --heap 1g --warmup 100s" + COMPILERS),
            once("restart", "restart --warmup 80s", "restart --warmup 1s --window 1s --windows 1 --heap 512m"),
            once(
                    "failover",
                    "failover --faults killed,silent --repeats 7 --settle 2s",
                    "failover --faults killed,silent --repeats 1 --settle 1s --heap 512m"),
            once("gaps", "gaps --contenders raftkit-bank,etcd", "gaps --repeats 1 --settle 1s --heap 512m"),
            turns("writes", "raftkit,jraft-defaults,jraft,microraft", ENGINE + "--outstanding 1,64,1024"),
            turns("large", "raftkit,jraft-defaults,jraft", LARGE_VALUES),
            turns("tls", "raftkit", ENGINE + "--outstanding 64,1024 --tls --round-trip 0,20"),
            turns("reads", "raftkit,jraft,microraft", READS + "linearizable --warmup 18s"),
            turns("lease", "raftkit,raftkit-on-caller,jraft", READS + "lease --warmup 9s"),
            comparison("servers", "raftkit-example,etcd", "servers --warmup 60s --window 3s"),
            turns("state", "raftkit-rocksdb,raftkit-disk,jraft-rocksdb", STATE),
            turns("state-alone", "raftkit-disk", STATE),
            turns(
                    "groups",
                    "raftkit",
                    "compare --groups 100 --outstanding 1024,8192 --heap 4g --warmup 70s --window 3s"),
            turns("active", "raftkit", "compare --groups 1000 --outstanding 256 --heap 4g --warmup 70s --window 3s"),
            once(
                    "idle",
                    "groups --groups 1000 --settle 20s --window 10s",
                    "groups --groups 20 --settle 1s --window 1s --heap 512m"),
            turns("lock", "raftkit-lock", "compare --clients 64 --outstanding 64 --heap 1g --warmup 60s --window 3s"),
            once("snapshots", "snapshot-under-load 256 16", "snapshot-under-load 16 16 --brief"),
            once("transport", "transport 9 64", "transport 1 64 --brief"));

    /** Sections that are not in {@code PERFORMANCE.md}, and run only when {@code --sections} names them. */
    public static final List<Section> EXTRA = List.of(
            extra(
                    "million",
                    "raftkit,raftkit-no-snapshots",
                    "--jvm-for workload --outstanding 64,1024 --keys 1000000 --fill --heap 6g"
                            + " --warmup 10s --window 75s"),
            extra(
                    "processes",
                    "raftkit",
                    "--jvm-for workload --processes --outstanding 1,64,4096 --warmup 42s --window 5s"),
            extra(
                    "sessions",
                    "raftkit,raftkit-session,raftkit-client",
                    "--jvm-for workload --outstanding 64,1024 --warmup 20s --window 5s"),
            extra("crowd", "raftkit", "--groups 0,100 --heap 4g --warmup 80s --window 10s --outstanding 8192"),
            extra(
                    "neighbours",
                    "raftkit",
                    "--groups 0,1 --idle-groups 1000 --outstanding 1024 --warmup 50s --window 10s"),
            extra("long", "raftkit", "--outstanding 1024 --keys 1000 --heap 512m --warmup 20s --window 60s"),
            turns("propose", "raftkit-server", SERVED + "--processes --outstanding 64,1024 --warmup 60s"),
            turns("client", "raftkit-json", SERVED + "--clients 1 --outstanding 64,1024 --warmup 80s"),
            turns(
                    "clients",
                    "raftkit-json",
                    "latency --value 16 --window 5s --clients 64 --capacity-outstanding 64 --warmup 85s"),
            turns("etcd", "etcd,echo", SERVED + "--clients 64 --outstanding 64 --warmup 20s"),
            turns("latency", "raftkit", "latency --warmup 48s --window 4s"));

    /** One start of the command, with all its libraries in this order. */
    record Round(int number, List<String> contenders) {}

    private static Section turns(String name, String contenders, String own) {
        return comparison(name, contenders, own.replaceFirst(" ", " " + SHARED + " "));
    }

    private static Section extra(String name, String contenders, String options) {
        return comparison(name, contenders, "compare " + options).limitedTo(1);
    }

    private static Section comparison(String name, String contenders, String command) {
        String brief = command + " --keys 1000 --heap 1g --warmup 1s --window 1s --windows 1";
        return new Section(name, command, brief, List.of(contenders.split(",", -1)), MAX_ROUNDS);
    }

    private static Section once(String name, String command, String brief) {
        return new Section(name, command, brief, List.of(), 1);
    }

    boolean hasReport() {
        return !contenders.isEmpty();
    }

    /** A copy of this section for a short trial run, whose figures mean nothing. */
    public Section briefly() {
        return new Section(name, brief, brief, contenders, 1);
    }

    /** A copy of this section with at most {@code most} rounds. */
    public Section limitedTo(int most) {
        return new Section(name, command, brief, contenders, Math.min(rounds, most));
    }

    /** Each {@link Round} of this section. Each starts with another library. */
    List<Round> eachRound() {
        List<String> order = new ArrayList<>(contenders);
        List<Round> all = new ArrayList<>();
        for (int number = 1; number <= rounds; number++) {
            all.add(new Round(number, List.copyOf(order)));
            Collections.rotate(order, -1);
        }
        return all;
    }

    /**
     * The command line that {@code PERFORMANCE.md} shows. If a reader adds the {@link #SHARED} options and the number
     * of rounds, it measures the same as running each {@link Round}.
     */
    String commandLine() {
        return command.contains(SHARED)
                ? command.replace(" " + SHARED, "") + " --contenders " + String.join(",", contenders)
                : command;
    }
}
