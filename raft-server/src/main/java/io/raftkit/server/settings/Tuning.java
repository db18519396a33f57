package io.raftkit.server.settings;

import io.raftkit.server.setup.ErrorText;
import io.raftkit.transport.netty.TlsOptions;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Derives a setting by reflection from each one-argument method of a builder, so that none can be forgotten. */
final class Tuning<B> {
    private final Map<Setting<?>, Method> methods = new TreeMap<>(Comparator.comparing(Setting::name));

    Tuning(String prefix, Supplier<B> builders) {
        Class<?> builder = builders.get().getClass();
        for (Method method : builder.getMethods()) {
            boolean takesOneValue = method.getReturnType() == builder && method.getParameterCount() == 1;
            if (takesOneValue && method.getParameterTypes()[0] != TlsOptions.class) {
                Class<?> type = MethodType.methodType(method.getParameterTypes()[0])
                        .wrap()
                        .returnType();
                String own = method.getName();
                String name = prefix.isEmpty() ? own : prefix + Character.toUpperCase(own.charAt(0)) + own.substring(1);
                methods.put(Setting.of(name, type).checkedBy(value -> call(method, builders.get(), value)), method);
            }
        }
    }

    List<Setting<?>> settings() {
        return List.copyOf(methods.keySet());
    }

    B applied(GivenSettings given, B builder) {
        methods.forEach((setting, method) -> given.find(setting).ifPresent(value -> call(method, builder, value)));
        return builder;
    }

    /** The settings whose values differ between two records that the builder has built. */
    List<Setting<?>> differences(Record one, Record other) {
        List<String> names = Stream.of(one.getClass().getRecordComponents())
                .filter(part -> !call(part.getAccessor(), one).equals(call(part.getAccessor(), other)))
                .map(RecordComponent::getName)
                .toList();
        return settings().stream()
                .filter(setting -> names.contains(setting.name()))
                .toList();
    }

    private static Object call(Method method, Object target, Object... values) {
        try {
            return method.invoke(target, values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(ErrorText.of(e), e);
        }
    }
}
