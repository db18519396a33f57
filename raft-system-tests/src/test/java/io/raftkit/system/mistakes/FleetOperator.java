package io.raftkit.system.mistakes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.raftkit.cli.Main;
import io.raftkit.model.ClusterId;
import io.raftkit.model.GroupId;
import io.raftkit.model.Snapshot;
import io.raftkit.server.setup.BackupDirectory;
import io.raftkit.snapshot.SnapshotArchive;
import io.raftkit.system.mistakes.Fleet.Host;
import io.raftkit.system.mistakes.Ledger.Write;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Runs the command line against a fleet under writes, and records which writes a command says it gives up. */
final class FleetOperator implements AutoCloseable {
    static final String INTERRUPTED = "the operator's terminal is closed";

    private static final Pattern RECOVERED =
            Pattern.compile("groups? ([^:\\n]+): gives up any write after entry (\\d+)@");
    private static final Pattern RESTORED = Pattern.compile("group (\\S+): restore .* the writes after (\\S+Z)");

    private final Fleet fleet;
    private final Journal journal;
    private final Writers writers;

    /** Building one takes longer than most commands. */
    private final Queue<CommandLine> tools = new ConcurrentLinkedQueue<>();

    FleetOperator(Path root, boolean usesTls, int writesPerSecond) throws Exception {
        fleet = new Fleet(root, usesTls);
        writers = new Writers(writesPerSecond);
        journal = new Journal(root);
    }

    Fleet fleet() {
        return fleet;
    }

    Writers writers() {
        return writers;
    }

    Journal journal() {
        return journal;
    }

    /** Gives up all hosts, and points the application at five empty ones. */
    void startAnew() {
        fleet.startAnew();
        writers.use(fleet.connect());
    }

    static GroupId group(int number) {
        return GroupId.of("g-" + number);
    }

    static String creation(int groups) {
        return "group create g --replicas 3 --count " + groups;
    }

    void writeTo(int groups) {
        IntStream.range(0, groups).mapToObj(FleetOperator::group).forEach(writers::add);
    }

    /** Starts the hosts, and returns when so many groups have writes. */
    void begin(int groups) {
        startAnew();
        require(creation(groups));
        writeTo(groups);
        writers.awaitWrites();
    }

    /** Stops some hosts that have acknowledged writes which the survivor has missed. */
    void loseAheadOf(Host survivor, List<Host> lost) {
        fleet.stop(survivor);
        writers.awaitWrites();
        lost.forEach(fleet::stop);
        fleet.start(survivor);
    }

    /** The backup must have each write that was acknowledged before it. */
    void backUp(String name) throws IOException {
        Map<GroupId, List<Write>> before = ofEachLedger(Ledger::writes);
        require("backup --all-groups ./" + name);
        for (GroupId group : writers.groups()) {
            Snapshot saved = SnapshotArchive.describe(new BackupDirectory(fleet.path(name)).file(group));
            assertThat(before.get(group))
                    .filteredOn(write -> write.cluster()
                            .equals(saved.metadata().configuration().clusterId()))
                    .isNotEmpty()
                    .allMatch(write -> write.index() <= saved.index());
        }
    }

    /** Interrupts a backup when it has saved a group, and waits for another. */
    Exit interruptBackup(String name) {
        Path first = new BackupDirectory(fleet.path(name)).file(group(0));
        writers.awaitWrites(); // so that each group needs a new snapshot
        try {
            return run(
                    "backup --all-groups ./" + name,
                    new StringWriter(),
                    thread -> fleet.atSnapshot(() -> {
                        if (Files.exists(first)) {
                            thread.interrupt();
                        }
                    }));
        } finally {
            fleet.atSnapshot(() -> {});
        }
    }

    /**
     * Ends a job when it reports its task with this number, as a broken pipe would: its connections close while other
     * tasks run. An interrupt of its thread could come after its end.
     */
    Exit interrupt(String command, int task) {
        if (command.startsWith("group restore")) {
            run(command + " --plan"); // only the plan says what the unfinished tasks give up
        }
        StringWriter terminal = new StringWriter() {
            @Override
            public void write(String text, int offset, int length) {
                if (text.startsWith("[" + task + "/", offset)) {
                    throw new IllegalStateException(INTERRUPTED);
                }
                super.write(text, offset, length);
            }
        };
        return run(command, terminal, any -> {});
    }

    /** Returns the output of a command that must succeed. */
    String require(String command) {
        Exit exit = run(command);
        assertThat(exit.code()).as("raftkit %s: %s", command, exit.summary()).isZero();
        return exit.output();
    }

    /** A word that begins with {@code ./} is a path in the fleet's directory. */
    Exit run(String command) {
        return run(command, new StringWriter(), any -> {});
    }

    private Exit run(String command, StringWriter terminal, Consumer<Thread> atStart) {
        String[] words = Stream.concat(
                        Stream.of(command.split(" ", -1))
                                .map(word -> word.startsWith("./")
                                        ? fleet.path(word).normalize().toString()
                                        : word),
                        fleet.options())
                .toArray(String[]::new);
        Map<GroupId, Set<ClusterId>> former = ofEachLedger(Ledger::clusters);
        CommandLine tool = Objects.requireNonNullElseGet(tools.poll(), Main::commandLine);
        PrintWriter writer = new PrintWriter(terminal);
        long start = System.nanoTime();
        int code = assertTimeoutPreemptively(
                Oracle.LIMIT.multipliedBy(1 + writers.groups().size() / 50),
                () -> {
                    atStart.accept(Thread.currentThread());
                    return tool.setOut(writer).setErr(writer).execute(words);
                },
                () -> "raftkit " + command + ": " + terminal);
        tools.add(tool);
        Exit exit = new Exit(code, terminal.toString());
        journal.note(
                command + " # " + Duration.ofNanos(System.nanoTime() - start).toMillis() + " ms", exit);
        giveUp(RECOVERED.matcher(exit.output()), former, (write, index) -> write.index() > Long.parseLong(index));
        // Several entries can have the same millisecond.
        giveUp(
                RESTORED.matcher(exit.output()),
                former,
                (write, time) -> write.time() >= Instant.parse(time).toEpochMilli());
        return exit.requireOrderly(command);
    }

    private void giveUp(Matcher lines, Map<GroupId, Set<ClusterId>> former, BiPredicate<Write, String> isAfter) {
        while (lines.find()) {
            String end = lines.group(2);
            for (String name : lines.group(1).split(", ", -1)) {
                GroupId group = GroupId.of(name);
                Set<ClusterId> clusters = Objects.requireNonNull(former.get(group));
                writers.ledger(group).giveUp(write -> clusters.contains(write.cluster()) && isAfter.test(write, end));
            }
        }
    }

    private <T> Map<GroupId, T> ofEachLedger(Function<Ledger, T> part) {
        return writers.groups().stream().collect(Collectors.toMap(group -> group, part.compose(writers::ledger)));
    }

    @Override
    public void close() {
        writers.close();
        fleet.close();
    }
}
