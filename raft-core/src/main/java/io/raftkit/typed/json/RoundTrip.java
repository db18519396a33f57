package io.raftkit.typed.json;

import io.raftkit.model.Bytes;
import java.lang.reflect.Field;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Rejects a new command or query if encoding loses one of its {@link UnmappedFields}. Never used in {@code apply}. */
final class RoundTrip {
    private final Type type;
    private final Mapper mapper;
    private final List<UnmappedFields> classes;
    private final Map<Class<?>, Boolean> isPlain = new ConcurrentHashMap<>();

    RoundTrip(Type type, Mapper mapper, List<UnmappedFields> classes) {
        this.type = type;
        this.mapper = mapper;
        this.classes = classes;
    }

    /**
     * Whether the command needs a round-trip check. A record of simple values does not, even if other command types do.
     */
    boolean mayLose(Object command) {
        return !classes.isEmpty() && !isPlain.computeIfAbsent(command.getClass(), PlainTypes::isReadPlainly);
    }

    /** Checks a command on the receiving node, which has only the JSON. Computed getters may differ and are skipped. */
    void checkReceived(Bytes sent, Object copy) {
        if (classes.stream().anyMatch(each -> !each.stored().isEmpty())) {
            refuse(() -> {
                Tree before = mapper.parse(sent);
                Tree after = written(copy);
                return classes.stream()
                        .flatMap(each -> each.stored().stream()
                                .filter(name -> isLost(name, before, after))
                                .map(each::loss))
                        .findFirst();
            });
        }
    }

    /** Checks a command at the sender, which has the original. Each call of {@code reader} decodes a new copy. */
    void checkSent(Object command, Bytes sent, Supplier<Object> reader) {
        refuse(() -> {
            Object copy = reader.get();
            return lossByGetter(command, sent, copy)
                    .or(() -> classes.stream()
                            .filter(each -> !each.compared().isEmpty() && !command.equals(copy))
                            .flatMap(each -> lossByEquals(each, command, copy, reader.get()))
                            .findFirst());
        });
        // A search of its own, because a getter of the copy may fail for lack of such a field.
        if (classes.stream().anyMatch(each -> !each.hidden().isEmpty())) {
            refuse(() -> lossOfHiddenField(command, reader.get()));
        }
    }

    private static void refuse(Callable<Optional<String>> search) {
        Optional<String> loss;
        try {
            loss = search.call();
        } catch (Exception | StackOverflowError e) {
            return; // a getter or an equals method that fails proves no loss
        }
        if (loss.isPresent()) {
            throw new IllegalArgumentException(loss.get());
        }
    }

    private Optional<String> lossByGetter(Object command, Bytes sent, Object copy) throws JsonFailure {
        Bytes rewritten = mapper.write(type, copy);
        if (rewritten.equals(sent)) {
            return Optional.empty();
        }
        Tree before = mapper.parse(sent);
        Tree after = mapper.parse(rewritten);
        // Write the original a second time. A value that differs even then, such as the current time, is no loss.
        Tree again = written(command);
        return classes.stream()
                .flatMap(each -> each.unread().stream()
                        .filter(name -> isLost(name, before, after) && !isLost(name, before, again))
                        .filter(name -> hasChangedField(each, command, copy))
                        .map(each::loss))
                .findFirst();
    }

    /**
     * Whether an unmapped field changed in the round trip. If none did, a getter's value differs only because of a
     * field that is omitted on purpose, such as a transient field.
     */
    private static boolean hasChangedField(UnmappedFields type, Object command, Object copy) {
        List<Object> sent = instances(type, command);
        List<Object> copies = instances(type, copy);
        return type.fields().stream().anyMatch(field -> !values(field, sent).equals(values(field, copies)));
    }

    /**
     * Finds lost fields that have no getter. Such a field may be just a cache, so it counts only if {@code equals} says
     * that the original differs from a decoded copy, while two decoded copies are equal.
     */
    private static Stream<String> lossByEquals(UnmappedFields type, Object command, Object copy, Object other) {
        List<Object> sent = instances(type, command);
        List<Object> copies = instances(type, copy);
        List<Object> others = instances(type, other);
        if (sent.size() != copies.size() || sent.equals(copies) || !copies.equals(others)) {
            return Stream.empty();
        }
        return type.compared().stream()
                .filter(field -> values(field, copies).equals(values(field, others)))
                .filter(field -> !values(field, copies).equals(values(field, sent)))
                .map(field -> type.loss(field.getName()));
    }

    private Optional<String> lossOfHiddenField(Object command, Object copy) {
        return classes.stream()
                .flatMap(type -> type.hidden().stream()
                        .filter(field ->
                                HiddenFields.isDropped(field, instances(type, command), instances(type, copy), copy))
                        .map(field -> type.loss(field.getName())))
                .findFirst();
    }

    private static Set<Optional<Object>> values(Field field, List<Object> owners) {
        return owners.stream().map(owner -> Contents.get(field, owner)).collect(Collectors.toSet());
    }

    private static List<Object> instances(UnmappedFields type, Object command) {
        return Contents.of(command).stream().filter(type.owner()::isInstance).toList();
    }

    private Tree written(Object value) throws JsonFailure {
        return mapper.parse(mapper.write(type, value));
    }

    /** Whether a value of the named field has disappeared. Ignores order: a constructor may sort a collection. */
    private static boolean isLost(String name, Tree before, Tree after) {
        Map<Object, Integer> missing = new HashMap<>();
        count(name, before, 1, missing);
        count(name, after, -1, missing);
        return missing.values().stream().anyMatch(count -> count > 0);
    }

    private static void count(String name, Tree tree, int step, Map<Object, Integer> counts) {
        if (tree.name().equals(name)) {
            counts.merge(unordered(tree), step, Integer::sum);
        } else {
            tree.children().forEach(child -> count(name, child, step, counts));
        }
    }

    /**
     * Converts a tree to a value that compares equal in any element order, because a getter may return a set in hash
     * order.
     */
    private static Object unordered(Tree tree) {
        return List.of(
                tree.name(),
                tree.text(),
                tree.children().stream().collect(Collectors.groupingBy(RoundTrip::unordered, Collectors.counting())));
    }
}
