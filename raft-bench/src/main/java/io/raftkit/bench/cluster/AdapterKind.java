package io.raftkit.bench.cluster;

import io.raftkit.bench.AdapterFactory;
import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** What an {@link AdapterFactory} can create. In lower case, these are the names of parameters and directories. */
public enum AdapterKind {
    LOG("log"),
    SNAPSHOTS("snapshots"),
    TRANSPORT("transport"),
    STATE("stateMachine");

    private final String method;

    AdapterKind(String method) {
        this.method = method;
    }

    /**
     * Creates a factory that has this kind of adapter.
     *
     * @param name of a shipped adapter, or of a class on the class path
     * @throws IllegalArgumentException if there is no such factory; the message says what to change
     */
    public AdapterFactory factory(String name) {
        Supplier<AdapterFactory> shipped = ShippedAdapters.BY_NAME.get(name);
        AdapterFactory factory = shipped == null ? load(name) : shipped.get();
        if (!isOffered(factory)) {
            throw refusal(name, shipped == null ? "the class does not override " + method + "(..)" : expected());
        }
        return factory;
    }

    private AdapterFactory load(String name) {
        try {
            Class<?> type = Class.forName(name);
            if (AdapterFactory.class.isAssignableFrom(type)) {
                return type.asSubclass(AdapterFactory.class).getConstructor().newInstance();
            }
            throw refusal(name, "the class does not implement " + AdapterFactory.class.getName());
        } catch (ClassNotFoundException e) {
            throw refusal(
                    name,
                    expected() + ", which has no such class (java -jar ignores -cp: start io.raftkit.bench.Main)");
        } catch (InvocationTargetException e) {
            throw refusal(name, "its constructor threw " + e.getCause());
        } catch (ReflectiveOperationException e) {
            throw refusal(
                    name, "the class must be public and not abstract, with a public constructor without parameters");
        } catch (LinkageError e) {
            throw refusal(name, "the class cannot be loaded: " + e);
        }
    }

    private boolean isOffered(AdapterFactory factory) {
        return Arrays.stream(factory.getClass().getMethods())
                .filter(each -> each.getName().equals(method) && each.getParameterCount() == 2)
                .anyMatch(each -> each.getDeclaringClass() != AdapterFactory.class);
    }

    private String expected() {
        return ShippedAdapters.BY_NAME.entrySet().stream()
                .filter(shipped -> isOffered(shipped.getValue().get()))
                .map(Map.Entry::getKey)
                .sorted()
                .collect(Collectors.joining(", ", "expected ", ", or the name of an AdapterFactory on the class path"));
    }

    private IllegalArgumentException refusal(String name, String reason) {
        return new IllegalArgumentException("cannot use " + name + " as " + this + ": " + reason);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
