package io.raftkit.runtime.node;

import io.raftkit.phrases.Log;
import io.raftkit.spi.NodeListener;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Passes each event of a node to several listeners. A proxy, so that it cannot miss an event that is added later. */
public final class Listeners implements InvocationHandler {
    private static final Log LOG = Log.of(Listeners.class);

    private final List<NodeListener> all;

    private Listeners(List<NodeListener> all) {
        this.all = List.copyOf(all);
    }

    /** One listener that calls all of these in order. */
    public static NodeListener of(List<NodeListener> all) {
        if (all.size() <= 1) {
            return all.isEmpty() ? NodeListener.NONE : all.getFirst();
        }
        return (NodeListener) Proxy.newProxyInstance(
                NodeListener.class.getClassLoader(), new Class<?>[] {NodeListener.class}, new Listeners(all));
    }

    /**
     * Whether the listener, or each listener that {@link #of} has combined in it, keeps the default method
     * {@code event}.
     */
    static boolean ignore(NodeListener listener, String event) {
        if (Proxy.isProxyClass(listener.getClass())
                && Proxy.getInvocationHandler(listener) instanceof Listeners several) {
            return several.all.stream().allMatch(each -> ignore(each, event));
        }
        return isInherited(listener, event);
    }

    /** Whether {@code target} inherits RaftKit's default implementation of the method with this name. */
    static boolean isInherited(NodeListener target, String name) {
        try {
            return Stream.of(target.getClass().getMethods())
                    .anyMatch(method -> method.getName().equals(name) && isOwnDefault(method));
        } catch (NoClassDefFoundError e) {
            return false; // a method signature refers to an optional library that is not on the class path
        }
    }

    private static boolean isOwnDefault(Method method) {
        return method.isDefault() && method.getDeclaringClass().getPackageName().startsWith("io.raftkit.");
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
            throws ReflectiveOperationException {
        if (method.getDeclaringClass() == Object.class) {
            return method.invoke(this, arguments);
        }
        for (NodeListener listener : all) {
            try {
                method.invoke(listener, arguments);
            } catch (InvocationTargetException e) {
                LOG.warn("a listener has failed in {}; the node is not affected", method.getName(), e.getCause());
            }
        }
        return null;
    }
}
