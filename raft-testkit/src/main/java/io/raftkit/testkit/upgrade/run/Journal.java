package io.raftkit.testkit.upgrade.run;

import io.raftkit.error.RaftException;
import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.typed.Codec;
import io.raftkit.typed.Protocol;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the first result of each entry and the first answer to each query, and compares all later ones with them. */
public final class Journal {
    private static final int MAX_SHOWN_BYTES = 300;
    private static final Codec<Bytes> RAW = Codec.of(bytes -> bytes, bytes -> bytes);
    private static final Protocol<Bytes, Bytes, Bytes> TYPED = new Protocol<>(RAW, RAW, RAW);

    /**
     * A command that a node has applied.
     *
     * @param outputs the compared part of the result, and then the events that the command published
     */
    public record Effect(String node, long index, int versionInForce, Bytes command, List<Bytes> outputs) {}

    /**
     * A query that a node has answered.
     *
     * @param outputs the answer; nothing if the query has failed
     */
    public record Answer(String node, Bytes query, List<Bytes> outputs) {}

    private final UnaryOperator<Bytes> compared;
    private final NavigableMap<Long, Effect> effects = new TreeMap<>();
    private final Map<Bytes, Answer> answers = new TreeMap<>();
    private final Map<Long, NextTimer> oldTimers = new TreeMap<>();
    private final Map<Long, NextTimer> newTimers = new TreeMap<>();
    private boolean isTyped = true;
    private long lastIndex;
    private @Nullable String difference;

    Journal(UnaryOperator<Bytes> compared) {
        this.compared = compared;
    }

    /** The applied commands, in log order. */
    public List<Effect> effects() {
        return List.copyOf(effects.values());
    }

    /** The queries that were answered since the state last changed. */
    public List<Answer> answers() {
        return List.copyOf(answers.values());
    }

    /** What the old version's {@code nextTimer()} returned after each command, in log order. */
    List<NextTimer> timers() {
        return List.copyOf(oldTimers.values());
    }

    /** The earliest deadline that either version has after the last command; the highest value if there is none. */
    long nextDeadline() {
        long index = effects.isEmpty() ? 0 : effects.lastKey();
        return Math.min(deadline(oldTimers.get(index)), deadline(newTimers.get(index)));
    }

    /** Whether either version has ever had a timer. */
    boolean hasHadTimers() {
        return Stream.concat(oldTimers.values().stream(), newTimers.values().stream())
                .anyMatch(next -> next.timer() != null);
    }

    private static long deadline(@Nullable NextTimer next) {
        return next == null || next.timer() == null
                ? Long.MAX_VALUE
                : next.timer().dueAt();
    }

    /** The index of the last entry that has reached the state machine of any node. */
    long lastIndex() {
        return lastIndex;
    }

    void advanceTo(long index) {
        if (index > lastIndex) {
            lastIndex = index;
            answers.clear();
        }
    }

    /**
     * Wraps a state machine to record its results. A dynamic proxy delegates every method, so that one wrapper serves
     * both state machines on the heap and durable ones.
     */
    StateMachine observe(String node, boolean isNew, StateMachine machine) {
        isTyped &= machine.getClass().getPackageName().equals(Protocol.class.getPackageName());
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (arguments != null && arguments[0] instanceof ApplyContext context) {
                advanceTo(context.index());
            }
            try {
                return switch (method.getName()) {
                    case "apply" ->
                        apply(node, isNew, machine, (ApplyContext) Objects.requireNonNull(arguments)[0], (Bytes)
                                arguments[1]);
                    case "wrappedStateMachines" -> List.of(machine);
                    default -> method.invoke(machine, arguments);
                };
            } catch (InvocationTargetException e) {
                Throwable cause = e.getTargetException();
                // Wrap a failure of restore(): the node's error names the snapshot only for an IOException.
                throw method.getName().equals("restore") && cause instanceof RuntimeException
                        ? new IOException(cause)
                        : cause;
            }
        };
        Class<?> type = machine instanceof DurableStateMachine ? DurableStateMachine.class : StateMachine.class;
        return (StateMachine) Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
    }

    private Bytes apply(String node, boolean isNew, StateMachine machine, ApplyContext context, Bytes command) {
        List<Bytes> outputs = new ArrayList<>();
        Bytes result = machine.apply(context.withPublisher(context.publisher().andThen(outputs::add)), command);
        outputs.add(0, machine.comparedPart(command, result));
        add(new Effect(node, context.index(), context.applicationVersion(), command, outputs));
        timerOf(node, context.index(), machine).ifPresent(timer -> add(timer, isNew));
        return result;
    }

    private static Optional<NextTimer> timerOf(String node, long index, StateMachine machine) {
        try {
            return Optional.of(new NextTimer(node, index, machine.nextTimer().orElse(null)));
        } catch (RuntimeException e) {
            return Optional.empty(); // an exception from nextTimer() does not stop a real node either
        }
    }

    void add(NextTimer timer, boolean isNew) {
        (isNew ? newTimers : oldTimers).put(timer.index(), timer);
        NextTimer before = oldTimers.get(timer.index());
        NextTimer after = newTimers.get(timer.index());
        if (difference == null && before != null && after != null && !before.isKeptBy(after)) {
            difference = """
                    nextTimer() differs after entry %d:
                      %s
                      %s
                    Change deadlines only once context.applicationVersion() has reached a higher version. If you have
                    only added timers, give them a command of their own""".formatted(timer.index(), before, after);
        }
    }

    void add(Effect effect) {
        Effect first = effects.computeIfAbsent(effect.index(), any -> effect);
        if (difference == null && differ(first.outputs(), effect.outputs())) {
            difference = """
                    the command %s in entry %d has different effects while version %d is active:
                      %s returned %s
                      %s returned %s
                    Change behaviour only once context.applicationVersion() has reached a higher version, keep the
                    fields that the old version uses, and restore all that a snapshot holds""".formatted(
                            show(effect.command()),
                            effect.index(),
                            effect.versionInForce(),
                            first.node(),
                            show(first.outputs()),
                            effect.node(),
                            show(effect.outputs()));
        }
    }

    void add(Answer answer) {
        Answer first = answers.computeIfAbsent(answer.query(), any -> answer);
        if (difference == null && differ(first.outputs(), answer.outputs())) {
            difference = """
                    the query %s has different answers after entry %d:
                      %s answered %s
                      %s answered %s
                    Both versions must build the same state from the same commands and snapshots. If only the form of
                    the answer has changed, use Upgrade.comparing""".formatted(
                            show(answer.query()),
                            lastIndex,
                            first.node(),
                            show(first.outputs()),
                            answer.node(),
                            show(answer.outputs()));
        }
    }

    /**
     * Throws if a difference was recorded. It is not thrown where it is found: inside {@code apply}, an error would
     * only stop the node.
     */
    void requireAgreement() {
        if (difference != null) {
            throw new AssertionError(difference);
        }
    }

    private boolean differ(List<Bytes> one, List<Bytes> other) {
        return !one.equals(other)
                && !one.stream()
                        .map(compared)
                        .toList()
                        .equals(other.stream().map(compared).toList());
    }

    private String show(List<Bytes> outputs) {
        return outputs.isEmpty()
                ? "with an exception"
                : showResult(outputs.getFirst())
                        + outputs.stream()
                                .skip(1)
                                .map(event -> " and the event " + show(event))
                                .collect(Collectors.joining());
    }

    /** Formats a result, without the status byte with which the result of a typed state machine begins. */
    private String showResult(Bytes result) {
        try {
            return show(isTyped ? TYPED.result(result) : result);
        } catch (RaftException e) {
            return "with " + e.getClass().getSimpleName();
        }
    }

    /** Formats bytes as text, with escapes for those that are not printable. */
    static String show(Bytes bytes) {
        StringBuilder text = new StringBuilder("'");
        for (int i = 0; i < Math.min(bytes.length(), MAX_SHOWN_BYTES); i++) {
            byte next = bytes.at(i);
            text.append(next >= ' ' && next <= '~' ? Character.toString(next) : "\\x%02x".formatted(next));
        }
        return text.append(bytes.length() > MAX_SHOWN_BYTES ? "'.." : "'").toString();
    }
}
