package io.raftkit.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.spi.Transport;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A default method that the wrapper does not override would hide that of the user's transport. */
class CuttableTransportTest {
    @Test
    void overridesEveryMethodOfTransportAndReceiver() {
        assertThat(methodsOf(CuttableTransport.class)).containsAll(methodsOf(Transport.class));
        assertThat(methodsOf(CuttableTransport.Filter.class)).containsAll(methodsOf(Transport.Receiver.class));
    }

    private static List<String> methodsOf(Class<?> type) {
        return Stream.of(type.getDeclaredMethods())
                .filter(method -> !method.isSynthetic())
                .map(CuttableTransportTest::signature)
                .toList();
    }

    private static String signature(Method method) {
        return method.getName() + List.of(method.getParameterTypes());
    }
}
