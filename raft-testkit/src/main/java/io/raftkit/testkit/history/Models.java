package io.raftkit.testkit.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Models of common objects. Operations with different keys apply to different objects; without keys there is one
 * object.
 *
 * <p>The output of an add, remove or delete (whether an element was there, the new sum) is checked unless it is null.
 */
public final class Models {
    private Models() {}

    /** A register that is initially empty: {@link Call#read}, {@link Call#write}. */
    public static Model<?> register() {
        return register(null);
    }

    /** A register with an initial value. */
    public static Model<?> register(@Nullable Object initial) {
        return new Register("register", Values.of(initial), Set.of(Call.READ, Call.WRITE), false);
    }

    /** A register that is initially empty: {@link Call#read}, {@link Call#write}, {@link Call#cas}. */
    public static Model<?> casRegister() {
        return casRegister(null);
    }

    /** Like {@link #casRegister()}, with an initial value. */
    public static Model<?> casRegister(@Nullable Object initial) {
        return new Register("CAS register", Values.of(initial), Set.of(Call.READ, Call.WRITE, Call.CAS), false);
    }

    /**
     * A map that is initially empty: every key is a register with {@link Call#read}, {@link Call#write}, {@link
     * Call#cas} and {@link Call#delete}. Calls must have a key.
     */
    public static Model<?> keyValues() {
        return new Register("key-value map", null, Set.of(Call.READ, Call.WRITE, Call.CAS, Call.DELETE), true);
    }

    /** A counter that starts at 0: {@link Call#read}, {@link Call#add}. */
    public static Model<?> counter() {
        return new Counter();
    }

    /**
     * A set that is initially empty: {@link Call#add}, {@link Call#remove}, {@link Call#contains}, {@link Call#read}.
     *
     * <p>Each step copies the set. If large sets are never read as a whole, use a key for each element.
     */
    public static Model<?> set() {
        return new ElementSet();
    }

    /**
     * A first-in, first-out queue that is initially empty: {@link Call#enqueue}, {@link Call#dequeue}. Each step copies
     * it.
     */
    public static Model<?> queue() {
        return new FifoQueue();
    }

    /** The exception for a call that the model does not support. */
    private static IllegalArgumentException unknown(Model<?> model, Call call) {
        return new IllegalArgumentException("a " + model.name() + " does not support \"" + call + '"');
    }

    /** A single value. */
    private record Register(String name, @Nullable Object first, Set<String> actions, boolean needsKey)
            implements Model<Register.Cell> {
        /** The content of a register. */
        record Cell(@Nullable Object value) {
            @Override
            public String toString() {
                return Values.shown(value);
            }
        }

        @Override
        public Cell initial() {
            return new Cell(first);
        }

        @Override
        public @Nullable Cell step(Cell state, Operation operation) {
            Call call = operation.call();
            if (!actions.contains(call.action())) {
                throw Models.unknown(this, call);
            }
            return switch (call.action()) {
                case Call.READ -> operation.allows(state.value) ? state : null;
                case Call.WRITE -> new Cell(call.input());
                case Call.DELETE -> operation.allowsOrIsSilent(state.value != null) ? new Cell(null) : null;
                default -> cas(state, operation);
            };
        }

        private @Nullable Cell cas(Cell state, Operation operation) {
            if (!(operation.call().input() instanceof List<?> pair) || pair.size() != 2) {
                throw Models.unknown(this, operation.call());
            }
            boolean isEqual = Objects.equals(state.value, pair.get(0));
            if (!operation.allows(isEqual)) {
                return null;
            }
            return isEqual ? new Cell(pair.get(1)) : state;
        }

        @Override
        public @Nullable String partition(Operation operation) {
            String key = operation.call().key();
            if (needsKey && key == null) {
                throw new IllegalArgumentException("operation " + operation.number() + " has no key: " + operation);
            }
            return key;
        }

        @Override
        public boolean isRead(Call call) {
            return call.action().equals(Call.READ);
        }
    }

    /** A number. */
    private record Counter() implements Model<Long> {
        @Override
        public Long initial() {
            return 0L;
        }

        @Override
        public @Nullable Long step(Long state, Operation operation) {
            Call call = operation.call();
            if (call.action().equals(Call.READ)) {
                return operation.allows(state) ? state : null;
            }
            if (call.action().equals(Call.ADD) && call.input() instanceof Long summand) {
                long sum = state + summand;
                return operation.allowsOrIsSilent(sum) ? sum : null;
            }
            throw Models.unknown(this, call);
        }

        @Override
        public boolean isRead(Call call) {
            return call.action().equals(Call.READ);
        }

        @Override
        public String name() {
            return "counter";
        }
    }

    /** A set of unique elements. */
    private record ElementSet() implements Model<Set<@Nullable Object>> {
        @Override
        public Set<@Nullable Object> initial() {
            return Set.of();
        }

        @Override
        public @Nullable Set<@Nullable Object> step(Set<@Nullable Object> state, Operation operation) {
            Call call = operation.call();
            boolean isThere = !state.isEmpty() && state.contains(call.input());
            return switch (call.action()) {
                case Call.READ -> isAnswer(state, operation) ? state : null;
                case Call.CONTAINS -> operation.allows(isThere) ? state : null;
                case Call.ADD -> operation.allowsOrIsSilent(!isThere) ? with(state, call.input(), true) : null;
                case Call.REMOVE -> operation.allowsOrIsSilent(isThere) ? with(state, call.input(), false) : null;
                default -> throw Models.unknown(this, call);
            };
        }

        /** Whether a read returned every element of {@code state} once, in any order; true if its output is unknown. */
        private static boolean isAnswer(Set<@Nullable Object> state, Operation operation) {
            if (operation.outcome() != Operation.Outcome.OK) {
                return true;
            }
            return operation.output() instanceof List<?> elements
                    && elements.size() == state.size()
                    && new HashSet<>(elements).equals(state);
        }

        private static Set<@Nullable Object> with(
                Set<@Nullable Object> state, @Nullable Object element, boolean isThere) {
            Set<@Nullable Object> next = new HashSet<>(state);
            boolean isChanged = isThere ? next.add(element) : next.remove(element);
            return isChanged ? Collections.unmodifiableSet(next) : state;
        }

        @Override
        public boolean isRead(Call call) {
            return call.action().equals(Call.READ) || call.action().equals(Call.CONTAINS);
        }

        @Override
        public String describe(Set<@Nullable Object> state) {
            return '{'
                    + String.join(" ", state.stream().map(Values::text).sorted().toList())
                    + '}';
        }

        @Override
        public String name() {
            return "set";
        }
    }

    /** A first-in, first-out queue. */
    private record FifoQueue() implements Model<List<@Nullable Object>> {
        @Override
        public List<@Nullable Object> initial() {
            return List.of();
        }

        @Override
        public @Nullable List<@Nullable Object> step(List<@Nullable Object> state, Operation operation) {
            Call call = operation.call();
            return switch (call.action()) {
                case Call.ENQUEUE -> {
                    List<@Nullable Object> next = new ArrayList<>(state.size() + 1);
                    next.addAll(state);
                    next.add(call.input());
                    yield Collections.unmodifiableList(next);
                }
                case Call.DEQUEUE -> {
                    if (state.isEmpty()) {
                        yield operation.allows(null) ? state : null;
                    }
                    List<@Nullable Object> rest = new ArrayList<>(state.subList(1, state.size()));
                    yield operation.allows(state.get(0)) ? Collections.unmodifiableList(rest) : null;
                }
                default -> throw Models.unknown(this, call);
            };
        }

        @Override
        public String describe(List<@Nullable Object> state) {
            return Values.shown(state);
        }

        @Override
        public String name() {
            return "queue";
        }
    }
}
