package io.raftkit.testkit.upgrade;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.StateMachines;
import io.raftkit.fixtures.Alarms;
import io.raftkit.fixtures.Counter;
import io.raftkit.model.Bytes;
import io.raftkit.model.TimedCommand;
import io.raftkit.spi.CompleteCapture;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.files.CrashFileSystem;
import io.raftkit.testkit.simulation.host.StateInFile;
import io.raftkit.typed.Codec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.Queries;
import io.raftkit.typed.SnapshotVersion;
import io.raftkit.typed.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class UpgradeTest {
    private static final Application<Bytes, Bytes> FIRST = version(1, Counter::new);

    @TempDir
    Path directory;

    /** Counts each command twice from some version on. */
    private static class Doubling extends Counter {
        private final int since;

        Doubling(int since) {
            this.since = since;
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            Bytes result = super.apply(context, command);
            return context.applicationVersion() >= since ? super.apply(context, command) : result;
        }
    }

    /** Has another format of snapshots from some version on, and reads both. */
    private static final class Reformatted extends Counter {
        private final int since;

        Reformatted(int since) {
            this.since = since;
        }

        @Override
        public Capture capture() {
            return Bytes.utf8((SnapshotVersion.inForce().orElseThrow() >= since ? "#" : "") + count())::writeTo;
        }

        @Override
        public void restore(InputStream source) throws IOException {
            super.restore(Bytes.utf8(Bytes.wrap(source.readAllBytes()).toUtf8().replace("#", ""))
                    .asInputStream());
        }
    }

    /** Has a timer some hours after its last command, which no query shows. */
    private static final class Expiring extends Counter {
        private final int hours;
        private final String expiry;
        private Optional<TimedCommand<Bytes>> timer = Optional.empty();

        Expiring(int hours, String expiry) {
            this.hours = hours;
            this.expiry = expiry;
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            timer = Optional.of(new TimedCommand<>(context.timestamp() + hours * 3_600_000L, Bytes.utf8(expiry)));
            return super.apply(context, command);
        }

        @Override
        public Optional<TimedCommand<Bytes>> nextTimer() {
            return timer;
        }
    }

    /** Each command sets a reminder after a minute, and an expiry after ten, whose fee rises from some version on. */
    private static final class Holds extends Alarms {
        private final int since;

        Holds(int since) {
            this.since = since;
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            if (!command.equals(RING)) {
                long even = context.timestamp() / 2 * 2; // an odd deadline marks an expiry
                pending.addAll(List.of(even + 60_000, even + 600_001));
                return command;
            }
            boolean expires =
                    !pending.isEmpty() && pending.element() <= context.timestamp() && pending.remove() % 2 == 1;
            return expires ? Bytes.utf8(context.applicationVersion() >= since ? "fee 9" : "fee 5") : command;
        }
    }

    private record Answering(String answer) implements TypedStateMachine<String, String, String>, CompleteCapture {
        StateMachine onBytes() {
            return new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT).stateMachine(this);
        }

        @Override
        public String apply(StateMachine.ApplyContext context, String command) {
            return command;
        }

        @Override
        public String query(String query) {
            return answer;
        }

        @Override
        public StateMachine.Capture capture() {
            return Bytes.EMPTY::writeTo;
        }

        @Override
        public void restore(InputStream source) {}
    }

    private static Application<Bytes, Bytes> version(int number, Supplier<StateMachine> machines) {
        return withRequests(Application.of(number, machines));
    }

    private static Application<Bytes, Bytes> withRequests(Application<Bytes, Bytes> application) {
        return application.commands(random -> Bytes.utf8("add")).queries(random -> Bytes.utf8("count"));
    }

    private Path sample(Application<?, ?> application) throws IOException {
        Path file = directory.resolve("samples/1.txt");
        application.record(file);
        return file;
    }

    /** With the old classes, and with their sample. */
    private void assertFound(Supplier<StateMachine> second, String... words) throws IOException {
        assertFound(FIRST, second, words);
    }

    private void assertFound(Application<?, ?> first, Supplier<StateMachine> second, String... words)
            throws IOException {
        for (Upgrade upgrade :
                List.of(Upgrade.of(first, version(2, second)), Upgrade.of(sample(first), version(2, second)))) {
            assertThatThrownBy(upgrade::run).isInstanceOf(AssertionError.class).hasMessageContainingAll(words);
        }
    }

    @Test
    void changedBehaviourWithoutATestOfTheVersionIsFound() throws IOException {
        assertFound(
                () -> new Doubling(0), "the command 'add'", "returned '1'", "(new version 2) returned '2'", "seed 0");
    }

    @ParameterizedTest
    @CsvSource({"4, expire", "1, expire", "4, remind"})
    void aChangedDeadlineIsFound(int hours, String command) throws IOException {
        assertFound(
                version(1, () -> new Expiring(2, "expire")),
                () -> new Expiring(hours, command),
                "nextTimer() differs",
                "(new version 2) has '" + command + "' at ");
    }

    @Test
    void aChangedExpiryIsFoundUnlessItHasAVersionCheck() throws IOException {
        var first = version(1, () -> new Holds(Integer.MAX_VALUE));
        assertFound(first, () -> new Holds(0), "the command 'ring'", "'fee 5'", "'fee 9'");
        assertThatThrownBy(Upgrade.of(first, version(2, () -> new Holds(0)))::run)
                .hasMessageContaining(" ms, so that timers fire");

        var guarded = version(2, () -> new Holds(2));
        Upgrade.of(first, guarded).run();
        Upgrade.of(directory.resolve("samples/1.txt"), guarded).run();
    }

    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE, Long.MAX_VALUE})
    void aTimerMayBeDueAlwaysOrNever(long dueAt) throws IOException {
        class Fixed extends Counter {
            @Override
            public Optional<TimedCommand<Bytes>> nextTimer() {
                return Optional.of(new TimedCommand<>(dueAt, Alarms.RING));
            }
        }
        Upgrade.of(sample(version(1, Fixed::new)), version(2, Fixed::new)).run();
    }

    @Test
    void queriesMayFailOnceTheirEntriesHaveExpiredButNotAlways() {
        class Cache extends Alarms {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                return super.apply(context, command.equals(RING) ? RING : in(Duration.ofMinutes(10)));
            }

            // The last digit of a deadline serves as the key of its entry.
            @Override
            public Bytes query(Bytes query) {
                if (query.length() > 0
                        && pending.stream().noneMatch(at -> at.toString().endsWith(query.toUtf8()))) {
                    throw new NoSuchElementException();
                }
                return query;
            }
        }
        var first = version(1, Cache::new).queries(random -> Bytes.utf8("7"));
        Upgrade.of(first, first).run();

        var mute = version(1, Cache::new).queries(random -> Bytes.utf8("no digit"));
        assertThatThrownBy(() -> sample(mute)).hasMessageContaining("every query fails");
    }

    @Test
    void aLostTimerIsFound() throws IOException {
        assertFound(version(1, () -> new Expiring(2, "expire")), Counter::new, "(new version 2) has none");
    }

    @Test
    void timersMayBeKeptAndAdded() throws IOException {
        var second = version(2, () -> new Expiring(2, "expire"));
        Upgrade.of(FIRST, second).run();

        Path file = sample(second);
        Upgrade.of(file, second).run();
        Upgrade.of(file, version(3, () -> new Expiring(1, "remind"))).run();
    }

    @Test
    void typedAnswersAreShownWithoutTheirStatus() throws IOException {
        assertFound(
                version(1, () -> new Answering("a").onBytes()),
                () -> new Answering("b").onBytes(),
                "answered 'a'",
                "answered 'b'");
    }

    @Test
    void answersOfTheirOwnTypeAreCompared() {
        Protocol<String, String, String> texts = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);
        Codec<Integer> numbers =
                Codec.of(number -> Bytes.utf8(number.toString()), bytes -> Integer.valueOf(bytes.toUtf8()));
        Queries<Integer, Integer> lengths = new Queries<>(numbers, numbers);
        Function<String, Application<String, Integer>> answering = answer -> Application.of(
                        1,
                        texts,
                        () -> new Answering(answer),
                        lengths,
                        (machine, times) -> times * machine.query("").length())
                .commands(random -> "add")
                .queries(random -> 7);

        Upgrade.of(answering.apply("a"), answering.apply("b")).run();
        assertThatThrownBy(Upgrade.of(answering.apply("a"), answering.apply("bb"))::run)
                .hasMessageContainingAll("answered '7'", "answered '14'");
    }

    @Test
    void aNewEventWithoutATestOfTheVersionIsFound() throws IOException {
        class Publishing extends Counter {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                context.publish(command);
                return super.apply(context, command);
            }
        }
        assertFound(Publishing::new, "returned '1' and the event 'add'");
    }

    @Test
    void aChangedAnswerIsFoundUnlessThatPartIsLeftOut() throws IOException {
        class Verbose extends Counter {
            @Override
            public Optional<QueryCapture<Bytes>> captureQuery(Bytes query) {
                long count = count();
                return Optional.of(() -> Bytes.utf8(count + " commands"));
            }
        }
        assertFound(Verbose::new, "the query 'count' has different answers", "Upgrade.comparing");

        Upgrade.of(directory.resolve("samples/1.txt"), version(2, Verbose::new))
                .comparing(bytes -> Bytes.utf8(bytes.toUtf8().replace(" commands", "")))
                .run();
    }

    @Test
    void anOldSnapshotThatIsMisreadIsFound() throws IOException {
        class Forgetful extends Counter {
            @Override
            public void restore(InputStream source) throws IOException {
                source.readAllBytes();
            }
        }
        // The first run takes no snapshots itself, but a node fetches one in place of the old commands.
        assertFound(Forgetful::new, "without snapshots", "(new version 2) returned '1'");
    }

    @Test
    void aSnapshotMustBeReadableByTheVersionInForce() {
        assertThatThrownBy(Upgrade.of(FIRST, version(2, () -> new Reformatted(0)))::run)
                .hasMessageContainingAll("(old version 1) has stopped", "cannot be restored", "take snapshots");

        Upgrade.of(FIRST, version(2, () -> new Reformatted(2))).run();
    }

    @Test
    void aVersionThatFailsInItsReplayIsReported() throws IOException {
        class Failing extends Counter {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                throw new IllegalStateException("no such account");
            }
        }
        assertFound(Failing::new, "(new version 2) has stopped", "no such account");
    }

    @Test
    void aCommandThatNeverComesIntoForceIsFound() throws IOException {
        class Early extends Counter {
            @Override
            public OptionalInt check(Bytes command) {
                return OptionalInt.of(3);
            }
        }
        assertFound(Early::new, "refuses its own command 'add'", "needs application version 3");
    }

    @Test
    void uncheckedNewCommandsMustWaitForTheUpgrade() {
        class Strict extends Counter {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                return command.isEmpty() ? command : super.apply(context, command);
            }
        }
        Upgrade upgrade =
                Upgrade.of(version(1, Strict::new), version(2, Counter::new).commands(random -> Bytes.EMPTY));

        assertThatThrownBy(upgrade::run).hasMessageContaining("has different effects");
        upgrade.newCommandsAfterwards().run();
    }

    @Test
    void aStateOnDiskIsUpgraded() throws IOException {
        Path parent = CrashFileSystem.create().directory("states");
        var first = withRequests(Application.onDisk(1, parent, files -> new StateInFile(new Counter(), files)));
        var second = withRequests(Application.onDisk(2, parent, files -> new StateInFile(new Doubling(2), files)));

        Upgrade.of(first, second).run();
        Upgrade.of(sample(first), second).run();
    }

    @Test
    void aSecondStateMachineIsAdded() {
        Upgrade.of(FIRST, version(2, () -> StateMachines.of("a", new Counter()).and("b", new Counter(), 2)))
                .run();
    }

    @Test
    void aSampleIsNeverReplacedAndSurvivesOnlyOtherLineEnds() throws IOException {
        Path file = sample(FIRST);
        assertThatThrownBy(() -> FIRST.record(file)).isInstanceOf(FileAlreadyExistsException.class);

        Files.writeString(file, String.join("\r\n", Files.readAllLines(file)));
        Upgrade.of(file, version(2, () -> new Doubling(2))).run();

        Files.writeString(file, Files.readString(file).replace("version,1", "version,0"));
        assertThatThrownBy(() -> Upgrade.of(file, FIRST)).hasMessageContaining("has changed since it was recorded");
        Files.writeString(file, "");
        assertThatThrownBy(() -> Upgrade.of(file, FIRST)).hasMessageContaining("is no sample");
    }

    @Test
    void aTestThatWouldCompareNothingFails() {
        class Mute extends Counter {
            @Override
            public Bytes query(Bytes query) {
                throw new IllegalArgumentException("no such account");
            }
        }
        class Picky extends Counter {
            @Override
            public OptionalInt check(Bytes command) {
                throw new IllegalArgumentException("no such article");
            }
        }
        assertThatThrownBy(Upgrade.of(version(0, Mute::new), FIRST)::run)
                .hasMessageContainingAll("every query fails", "no such account")
                .hasRootCauseMessage("no such account");
        assertThatThrownBy(Upgrade.of(version(0, Picky::new), FIRST)::run)
                .hasMessageContainingAll("no command", "no such article");
        assertThatThrownBy(Upgrade.of(FIRST, Application.of(2, Counter::new))::run)
                .hasMessageContaining("call Application.queries");
        assertThatThrownBy(() -> Upgrade.of(FIRST, version(0, Counter::new))).hasMessageContaining("old version first");
    }
}
