package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import io.raftkit.model.TimedCommand;
import io.raftkit.session.LostResults;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine;
import io.raftkit.typed.state.StateType;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** A state machine under test. Keeps a copy of every result, to detect results that change afterwards. */
final class StateMachineUnderTest {
    static final Guarantee RESULTS =
            new Guarantee("every command and every query returns a result that never changes afterwards");
    static final Guarantee COMPARED =
            new Guarantee("comparedPart returns the same for the same command and result on every server");
    static final Guarantee WRITES = new Guarantee("a capture can be written");
    static final Guarantee RESTORES = new Guarantee("restore recreates the captured state");

    private static final Guarantee ENCODES = new Guarantee("JsonCodec can encode every result that is not null");

    private final StateMachine machine;
    private final List<Given> given = new ArrayList<>();
    private final List<Bytes> comparedParts = new ArrayList<>();

    private record Given(Bytes asked, Bytes result, Bytes copy) {}

    StateMachineUnderTest(StateMachine machine) {
        this.machine = machine;
    }

    /** Applies commands, and returns for each its result and the events that it has published. */
    List<Bytes> apply(List<CommandLog.Entry> entries) {
        return apply(entries, StateMachineUnderTest::withEvents);
    }

    /** Applies a command, and returns only its result. */
    Bytes resultOf(CommandLog.Entry entry) {
        return apply(List.of(entry), (result, events) -> result).getFirst();
    }

    private List<Bytes> apply(List<CommandLog.Entry> entries, BiFunction<Bytes, List<Bytes>, Bytes> outcome) {
        List<Bytes> results = new ArrayList<>();
        for (CommandLog.Entry entry : entries) {
            Bytes command = entry.commandFor(machine);
            try {
                List<Bytes> events = new ArrayList<>();
                Bytes result =
                        encoded(command, () -> entry.applyTo(machine, event -> events.add(watched(command, event))));
                results.add(outcome.apply(watched(command, result), events));
                comparedParts.add(comparedPart(command, result));
            } catch (RuntimeException e) {
                throw RESULTS.violated(
                        (entry.ended() == null ? "apply" : "sessionEnded or apply") + " throws for the command "
                                + Guarantee.shown(command) + ", which would stop the node",
                        e);
            }
        }
        return results;
    }

    private static Bytes encoded(Bytes asked, Supplier<Bytes> call) {
        return LostResults.watch(
                cause -> {
                    throw ENCODES.violated("The result of " + Guarantee.shown(asked) + " is lost", cause);
                },
                call);
    }

    private Bytes comparedPart(Bytes command, Bytes result) {
        try {
            return Objects.requireNonNull(machine.comparedPart(command, result), "it returns null");
        } catch (RuntimeException e) {
            throw COMPARED.violated("It fails for the result " + Guarantee.shown(result), e);
        }
    }

    /** The {@link StateMachine#comparedPart} of each command result so far. */
    List<Bytes> comparedParts() {
        return comparedParts;
    }

    /** The outcome of {@link StateMachine#check}; {@code version} is empty if the command is refused or not checked. */
    record Verdict(boolean isRefused, OptionalInt version) {}

    Verdict check(Bytes command) {
        try {
            return new Verdict(false, machine.check(command));
        } catch (RuntimeException refused) {
            return new Verdict(true, OptionalInt.empty());
        }
    }

    private static Bytes withEvents(Bytes result, List<Bytes> events) {
        if (events.isEmpty()) {
            return result;
        }
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.writeBytes(result.toByteArray());
        for (Bytes event : events) {
            all.writeBytes(Bytes.utf8(", event ").toByteArray());
            all.writeBytes(event.toByteArray());
        }
        return Bytes.wrap(all.toByteArray());
    }

    Optional<TimedCommand<Bytes>> nextTimer() {
        return machine.nextTimer();
    }

    /** The results of queries, and the next timer. For a query that throws, the result names the exception's class. */
    List<Bytes> ask(List<Bytes> queries) {
        List<Bytes> answers = new ArrayList<>();
        for (Bytes query : queries) {
            try (QueryCapture<Bytes> capture = machine.captureQuery(query).orElse(null)) {
                Bytes answer = encoded(query, () -> capture == null ? machine.query(query) : capture.answer());
                answers.add(watched(query, answer));
            } catch (RuntimeException e) {
                answers.add(Bytes.utf8("throws " + e.getClass().getName()));
            }
        }
        answers.add(Bytes.utf8(nextTimer()
                .map(timer -> "a timer at " + timer.dueAt() + " for " + Guarantee.shown(timer.command()))
                .orElse("no timer")));
        return answers;
    }

    // A state machine compiled without nullness checks may return null.
    private Bytes watched(Bytes asked, Bytes result) {
        if (result == null) {
            throw RESULTS.violated("The result of " + Guarantee.shown(asked) + " is null");
        }
        given.add(new Given(asked, result, Bytes.copyOf(result.toByteArray())));
        return result;
    }

    /** Compares all results with their copies. */
    void checkResultsUnchanged() {
        for (Given each : given) {
            if (!each.copy.equals(each.result)) {
                RESULTS.checkEqual(
                        "The result or an event of " + Guarantee.shown(each.asked) + " after later calls",
                        each.copy,
                        each.result);
            }
        }
    }

    StateMachine.Capture capture() {
        return machine.capture();
    }

    /** Whether the state is declared, so that its captures differ only if the states do. */
    boolean isDeclared() {
        try (StateMachine.Capture capture = machine.capture()) {
            return capture instanceof StateType.Captured;
        }
    }

    /** Captures the current state, and returns its snapshot bytes. */
    Bytes captured() {
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        try (StateMachine.Capture capture = machine.capture()) {
            capture.writeTo(target);
        } catch (IOException | RuntimeException e) {
            throw WRITES.violated("writeTo throws although its stream does not", e);
        }
        return Bytes.wrap(target.toByteArray());
    }

    /** Restores a state that was written completely, which must succeed. */
    void restore(Bytes captured) {
        ByteArrayInputStream source = new ByteArrayInputStream(captured.toByteArray());
        try {
            restore(source);
        } catch (IOException | RuntimeException e) {
            throw RESTORES.violated(
                    "restore fails when " + source.available() + " bytes are left of the " + captured.length()
                            + " that were written",
                    e);
        }
    }

    void restore(InputStream source) throws IOException {
        machine.restore(source);
    }
}
