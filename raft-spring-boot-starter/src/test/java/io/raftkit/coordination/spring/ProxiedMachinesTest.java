package io.raftkit.coordination.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.Bytes;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.TypedStateMachine;
import java.util.ArrayList;
import java.util.List;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;

/** Behind Spring's proxies, of the JDK and of CGLIB, a state machine is treated like its target. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
class ProxiedMachinesTest {
    private static final Protocol<String, String, String> TEXT = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);

    @Parameter
    private boolean isCglib;

    private final List<String> calls = new ArrayList<>();

    static class Plain extends DeclaredStateMachine<String, String, String, Long> {
        Plain() {
            super(0L);
        }

        @Override
        public String apply(ApplyContext context, String command) {
            return command;
        }

        @Override
        public String query(String query) {
            return query;
        }
    }

    static class Checking extends Plain {
        @Override
        public void checkProposal(String command) {
            refuseBad(command);
        }
    }

    static class Holding extends Plain {
        final transient Plain other = new Plain();
    }

    static class Wrapping extends Holding {
        @Override
        public List<?> wrappedStateMachines() {
            return List.of(other);
        }
    }

    private static void refuseBad(@Nullable Object command) {
        if ("bad".equals(command)) {
            throw new IllegalArgumentException("refused");
        }
    }

    @SuppressWarnings("unchecked")
    private TypedStateMachine<String, String, String> proxy(Object target, MethodInterceptor advice) {
        ProxyFactory factory = new ProxyFactory(target);
        factory.setProxyTargetClass(isCglib);
        factory.addAdvice(advice);
        Object proxy = factory.getProxy();
        assertThat(AopUtils.isCglibProxy(proxy)).isEqualTo(isCglib);
        return (TypedStateMachine<String, String, String>) proxy;
    }

    private TypedStateMachine<String, String, String> recorded(Object target) {
        return proxy(target, call -> {
            calls.add(call.getMethod().getName());
            return call.proceed();
        });
    }

    private static void assertChecks(TypedStateMachine<String, String, String> typed) {
        StateMachine machine = TEXT.stateMachine(typed);

        assertThat(machine.check(Bytes.utf8("good"))).hasValue(0);
        assertThatThrownBy(() -> machine.check(Bytes.utf8("bad"))).hasMessage("refused");
    }

    @Test
    void proposalDoesNotEnterAProxyWhoseTargetHasNoCheck() {
        StateMachine machine = TEXT.stateMachine(recorded(recorded(new Plain())));
        calls.clear();

        assertThat(machine.check(Bytes.utf8("bad"))).hasValue(0);
        assertThat(calls).isEmpty();
    }

    @Test
    void checkOfTheTargetRunsThroughTheProxy() {
        assertChecks(recorded(new Checking()));
        assertChecks(recorded(recorded(new Checking())));

        assertThat(calls).endsWith("checkProposal", "checkProposal");
    }

    @Test
    void checkThatAnInterceptorAddsStillRuns() {
        assertChecks(proxy(new Plain(), call -> {
            if (call.getMethod().getName().equals("checkProposal")) {
                refuseBad(call.getArguments()[0]);
            }
            return call.proceed();
        }));
    }

    @Test
    void targetMustDeclareWhatItWraps() {
        Wrapping wrapping = new Wrapping();

        assertThatThrownBy(() -> ApplicationState.of(TEXT.stateMachine(recorded(new Holding()))))
                .hasMessageContaining("Holding holds a state machine in the field other");
        assertThat(ApplicationState.of(TEXT.stateMachine(recorded(wrapping)))
                        .stack()
                        .layers(Plain.class))
                .contains(wrapping.other);
        assertThat(ApplicationState.of(TEXT.stateMachine(recorded(new Plain())))
                        .stack()
                        .warnings())
                .isEmpty();
    }
}
