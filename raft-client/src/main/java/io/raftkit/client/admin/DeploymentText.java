package io.raftkit.client.admin;

import static java.util.Map.entry;

import io.raftkit.client.jobs.Survey;
import io.raftkit.deployment.HostFacts;
import io.raftkit.deployment.Step;
import io.raftkit.error.RaftException;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Risk;
import io.raftkit.model.ServerRole;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The text encoding of {@link Step}, {@link HostFacts} and {@link Survey}, for HTTP and the client port:
 * {@code (MarkDrained (isDrained true))}. A record is a list of the names and values of its components, so these names
 * must never change. Unknown fields are ignored in facts and surveys, but rejected in a step, where any field may be a
 * precondition. Malformed text causes an {@link IllegalArgumentException}.
 */
public final class DeploymentText {
    /** The parser for each type that is encoded as a single {@link TextTree} word, rather than as a list. */
    private static final Map<Class<?>, Function<String, Object>> WORDS = Map.ofEntries(
            entry(String.class, word -> word),
            entry(boolean.class, DeploymentText::flag),
            entry(int.class, Integer::valueOf),
            entry(long.class, Long::valueOf),
            entry(NodeId.class, NodeId::of),
            entry(GroupId.class, GroupId::of),
            entry(Endpoint.class, Endpoint::parse),
            entry(Incarnation.class, Incarnation::parse),
            entry(ClusterId.class, word -> new ClusterId(UUID.fromString(word))),
            entry(ServerRole.class, ServerRole::valueOf),
            entry(Risk.Kind.class, DeploymentText::kind),
            entry(
                    Configuration.class,
                    word -> Configuration.decode(
                            Bytes.wrap(Base64.getUrlDecoder().decode(word)))));

    /** The default, by type, of a field that was omitted because it is null or unknown to the sender's release. */
    private static final Map<Class<?>, Optional<?>> ABSENT = Map.of(
            String.class,
            Optional.of(""),
            boolean.class,
            Optional.of(false),
            int.class,
            Optional.of(0),
            long.class,
            Optional.of(0L),
            List.class,
            Optional.of(List.of()),
            NodeId.class,
            Optional.empty(),
            LogId.class,
            Optional.empty(),
            NodeStatus.class,
            Optional.empty());

    private static final ClassValue<List<RecordComponent>> COMPONENTS = new ClassValue<>() {
        @Override
        protected List<RecordComponent> computeValue(Class<?> type) {
            return List.of(type.getRecordComponents());
        }
    };

    private DeploymentText() {}

    public static Bytes encode(Step step) {
        return text(List.of(step.getClass().getSimpleName(), step));
    }

    public static Bytes encode(Survey survey) {
        return text(survey);
    }

    public static Bytes encode(HostFacts facts) {
        return text(facts);
    }

    public static HostFacts facts(Bytes text) {
        return (HostFacts) read(TextTree.parse(text.toUtf8()), HostFacts.class);
    }

    public static Survey survey(Bytes text) {
        return (Survey) read(TextTree.parse(text.toUtf8()), Survey.class);
    }

    public static Step step(Bytes text) {
        List<TextTree> parts = TextTree.parse(text.toUtf8()).items();
        TextTree.require(parts.size() == 2);
        String name = parts.get(0).word();
        Class<?> type = Stream.of(Step.class.getPermittedSubclasses())
                .filter(each -> each.getSimpleName().equals(name))
                .findAny()
                .orElseThrow(() -> unknown("the step " + name));
        return (Step) read(parts.get(1), type);
    }

    private static RaftException unknown(String what) {
        return FailureCode.UNSUPPORTED.failure("this host does not know " + Endpoint.printable(what) + ": upgrade it");
    }

    private static Bytes text(Object value) {
        StringBuilder text = new StringBuilder();
        write(value, text);
        return Bytes.utf8(text.toString());
    }

    private static void write(Object value, StringBuilder text) {
        switch (value) {
            case Configuration configuration ->
                text.append(Base64.getUrlEncoder()
                        .encodeToString(configuration.encode().toByteArray()));
            case List<?> items -> {
                text.append('(');
                for (int at = 0; at < items.size(); at++) {
                    write(items.get(at), text.append(at == 0 ? "" : " "));
                }
                text.append(')');
            }
            case Map<?, ?> map ->
                write(
                        map.entrySet().stream()
                                .flatMap(each -> Stream.of(each.getKey(), each.getValue()))
                                .toList(),
                        text);
            case Record _ when !WORDS.containsKey(value.getClass()) -> write(namesAndValues(value), text);
            case Enum<?> constant -> text.append(TextTree.escaped(constant.name()));
            default -> text.append(TextTree.escaped(value.toString()));
        }
    }

    private static List<Object> namesAndValues(Object record) {
        List<Object> items = new ArrayList<>();
        for (RecordComponent component : COMPONENTS.get(record.getClass())) {
            try {
                Object value = component.getAccessor().invoke(record);
                if (value != null) {
                    items.add(component.getName());
                    items.add(value);
                }
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot read " + component, e);
            }
        }
        return items;
    }

    private static Object read(TextTree tree, Type type) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            TextTree.require(tree.word().isEmpty());
            if (generic.getRawType().equals(List.class)) {
                return tree.items().stream()
                        .map(item -> read(item, arguments[0]))
                        .toList();
            }
            Map<NodeId, Object> byHost = new TreeMap<>();
            tree.fields().forEach((id, value) -> byHost.put(NodeId.of(id), read(value, arguments[1])));
            return byHost;
        }
        Function<String, Object> ofWord = WORDS.get((Class<?>) type);
        return ofWord == null ? record(tree.fields(), (Class<?>) type) : ofWord.apply(tree.word());
    }

    private static Object record(Map<String, TextTree> fields, Class<?> type) {
        List<RecordComponent> components = COMPONENTS.get(type);
        @Nullable Object[] values = new Object[components.size()];
        Class<?>[] types = new Class<?>[values.length];
        for (int at = 0; at < values.length; at++) {
            RecordComponent component = components.get(at);
            TextTree value = fields.remove(component.getName());
            types[at] = component.getType();
            if (value != null) {
                values[at] = read(value, component.getGenericType());
            } else if (!Step.class.isAssignableFrom(type) && ABSENT.containsKey(types[at])) {
                values[at] = ABSENT.get(types[at]).orElse(null);
            } else {
                throw new IllegalArgumentException(type.getSimpleName() + " lacks the field " + component.getName());
            }
        }
        if (Step.class.isAssignableFrom(type) && !fields.isEmpty()) {
            throw unknown(fields.keySet() + " in the step " + type.getSimpleName());
        }
        try {
            return type.getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    "the text is not a valid " + type.getSimpleName() + ": " + e.getCause(), e);
        }
    }

    private static boolean flag(String word) {
        TextTree.require(word.equals("true") || word.equals("false"));
        return word.equals("true");
    }

    private static Risk.Kind kind(String name) {
        return Stream.of(Risk.Kind.values())
                .filter(kind -> kind.name().equals(name))
                .findAny()
                .orElse(Risk.Kind.OTHER);
    }
}
