package io.raftkit.spi;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ForwardingStateMachineTest {
    private final Map<Class<?>, Object> samples = Map.ofEntries(
            Map.entry(Bytes.class, Bytes.utf8("result")),
            Map.entry(long.class, 7L),
            Map.entry(boolean.class, true),
            Map.entry(Duration.class, Duration.ofDays(1)),
            Map.entry(Optional.class, Optional.of("present")),
            Map.entry(OptionalInt.class, OptionalInt.of(3)),
            Map.entry(InputStream.class, InputStream.nullInputStream()),
            Map.entry(StateMachine.ApplyContext.class, new StateMachine.ApplyContext(1, 2, 3)),
            Map.entry(StateMachine.Capture.class, (StateMachine.Capture) target -> {}),
            Map.entry(DurableStateMachine.Commit.class, (DurableStateMachine.Commit) () -> {}));

    @ParameterizedTest
    @ValueSource(classes = {StateMachine.class, DurableStateMachine.class, AutoCloseable.class})
    void everyMethodIsDelegatedWithItsArgumentsAndResult(Class<?> type) throws ReflectiveOperationException {
        List<Object> calls = new ArrayList<>();
        Class<?>[] interfaces = {DurableStateMachine.class, AutoCloseable.class};
        var inner = (DurableStateMachine)
                Proxy.newProxyInstance(getClass().getClassLoader(), interfaces, (proxy, method, arguments) -> {
                    calls.add(method.getName());
                    calls.add(arguments == null ? List.of() : List.of(arguments));
                    return samples.get(method.getReturnType());
                });
        StateMachine wrapper = type == DurableStateMachine.class
                ? new ForwardingDurableStateMachine(inner) {}
                : new ForwardingStateMachine(inner) {};

        for (Method method : type.getMethods()) {
            if (method.getName().equals("wrappedStateMachines")) {
                assertThat(wrapper.wrappedStateMachines().get(0)).isSameAs(inner);
                continue;
            }
            List<Object> arguments = new ArrayList<>();
            for (Class<?> parameter : method.getParameterTypes()) {
                arguments.add(
                        parameter == Bytes.class
                                ? Bytes.utf8("argument " + arguments.size())
                                : Objects.requireNonNull(samples.get(parameter)));
            }
            calls.clear();

            assertThat(method.invoke(wrapper, arguments.toArray()))
                    .as(method.getName())
                    .isEqualTo(samples.get(method.getReturnType()));
            assertThat(calls).containsExactly(method.getName(), arguments);
        }
    }
}
