package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.StateMachines;
import io.raftkit.fixtures.Alarms;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.machines.MachineStack;
import io.raftkit.model.Bytes;
import io.raftkit.model.Risk;
import io.raftkit.spi.ForwardingStateMachine;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** A wrapper either keeps the safeguards of the state machine inside it, or is reported. */
class WrappedMachinesTest extends DepositVersions {
    /** Has only the required methods. */
    private record Minimal(StateMachine inner) implements StateMachine {
        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            return inner.apply(context, command);
        }

        @Override
        public Bytes query(Bytes query) {
            return inner.query(query);
        }

        @Override
        public Capture capture() {
            return inner.capture();
        }

        @Override
        public void restore(InputStream source) throws IOException {
            inner.restore(source);
        }
    }

    private static final class Complete extends ForwardingStateMachine {
        Complete(StateMachine inner) {
            super(inner);
        }
    }

    private UnaryOperator<StateMachine> wrapper = Minimal::new;

    @Override
    <C> StateMachine machine(String id, Version<C> version) {
        return wrapper.apply(version.machine());
    }

    private static List<String> warnings(StateMachine machine) {
        return MachineStack.of(machine).warnings();
    }

    @Test
    void wrapperThatDisablesTheSchemaChecksIsARiskFromTheFirstStart() {
        startAll(PLAIN, 1);

        assertThat(cluster.node("n3").risks()).map(Risk::kind).containsExactly(Risk.Kind.SETUP);
        assertThat(cluster.node("n3").risks().toString())
                .contains(
                        "Minimal must pass on check(), comparedPart(), wrappedStateMachines().",
                        "ForwardingStateMachine");
    }

    @Test
    void depositThatIsSkippedBehindAWrapperIsARisk() {
        begin(PLAIN, new Plain.Deposit(250));

        restartAll(RENAMED, 1);

        assertAllHave(0); // a hidden layer must not change how the entry is applied
        assertThat(cluster.node("n3").risks()).map(Risk::kind).contains(Risk.Kind.STATE_IN_DOUBT);
    }

    @Test
    void forwardingWrapperKeepsTheSchemaChecks() {
        wrapper = Complete::new;
        begin(PLAIN, new Plain.Deposit(250));
        assertThat(cluster.node("n3").risks()).isEmpty();

        assertThatThrownBy(() -> restart("n3", RENAMED, 1)).hasMessageContainingAll("amount", "cents");

        RaftNode restored = start("n3", PLAIN, 1);
        cluster.await(() -> restored.health().isReady());
        assertAllHave(250);
    }

    @Test
    void runningClusterCanCorrectItsWrapperOneNodeAtATime() {
        begin(PLAIN, new Plain.Deposit(250));
        wrapper = Complete::new;

        roll(PLAIN, 1);
        propose("n1", PLAIN, new Plain.Deposit(1));

        assertAllHave(251);
        assertThat(cluster.node("n3").risks()).isEmpty();
        assertThatThrownBy(() -> restart("n3", RENAMED, 1)).hasMessageContainingAll("amount", "cents");
    }

    @Test
    void methodsThatNoInnerMachineImplementsAreNotReported() {
        StateMachine echo = new Echo();
        var proxy = (StateMachine) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {StateMachine.class},
                (self, method, arguments) -> method.invoke(echo, arguments));

        assertThat(warnings(new Minimal(echo))).isEmpty();
        assertThat(warnings(new Minimal(new Complete(echo)))).isEmpty();
        assertThat(warnings(new Minimal(proxy))).isEmpty();
    }

    @Test
    void referenceToASiblingIsNotWrapping() {
        Alarms sibling = new Alarms();

        assertThat(warnings(StateMachines.of("a", new Minimal(sibling)).and("b", sibling)))
                .isEmpty();
    }

    @Test
    void omissionsAreFoundAtAnyDepth() {
        StateMachine parts = StateMachines.of("a", new Alarms()).and("b", new Complete(new Text()));

        assertThat(warnings(new Complete(new Minimal(parts))))
                .singleElement()
                .asString()
                .contains("Minimal must pass on nextTimer(), sessionEnded(), wrappedStateMachines().");
    }

    private static void check(StateMachine machine) {
        MachineStack.of(machine).requireCompleteWrappers();
    }

    @Test
    void wrapperThatLosesTimersOrEndsOfSessionsIsRefused() {
        assertThatThrownBy(() ->
                        cluster.start("n1", node -> node.members("n1=n1").stateMachine(new Minimal(new Alarms()))))
                .hasMessageContainingAll("Minimal must pass on nextTimer()", "extend ForwardingStateMachine");
        assertThatThrownBy(() -> check(new Minimal(new Complete(new Text()))))
                .hasMessageContaining("must pass on sessionEnded()");
        assertThatThrownBy(() -> check(StateMachines.of("a", new Echo()).and("b", new Minimal(new Alarms()))))
                .hasMessageContaining("must pass on nextTimer()");
    }

    @Test
    void hostRefusesAWrapperThatLosesTimers() {
        VirtualHosts hosts = new VirtualHosts();
        hosts.start("n1", group -> group.stateMachine(new Minimal(new Alarms())));

        assertThatThrownBy(() -> hosts.create("g", "n1")).hasMessageContaining("must pass on nextTimer()");
    }

    @Test
    void declaredWrapperIsRefusedWhateverItsCapture() {
        Alarms inner = new Alarms();
        StateMachine declaring = new Text() {
            @Override
            public List<?> wrappedStateMachines() {
                return List.of(inner);
            }
        };

        assertThatThrownBy(() -> check(declaring)).hasMessageContaining("must pass on nextTimer()");
    }

    @Test
    void stateMachineThatHoldsAnotherForItsOwnUseIsAccepted() {
        StateMachine calculator = new Minimal(new Alarms());
        Alarms part = new Alarms();

        StateMachine holder = new Echo() {
            @Override
            public Bytes query(Bytes query) {
                return calculator.query(query);
            }
        };
        check(holder);
        check(new Minimal(holder));
        check(new Text() {
            @Override
            public Capture capture() {
                Capture own = super.capture();
                Capture ofPart = part.capture();
                return target -> {
                    ofPart.writeTo(target);
                    own.writeTo(target);
                };
            }
        });
    }

    @Test
    void hiddenVerifierIsReportedButNotUsed() {
        class Verified extends Echo implements Verifiable {
            @Override
            public Verifier verifier() {
                throw new AssertionError("a hidden layer serves only for reporting");
            }
        }
        MachineStack stack = MachineStack.of(new Minimal(new Verified()));

        assertThat(stack.verifier()).isSameAs(Verifier.NONE);
        assertThat(stack.warnings()).singleElement().asString().contains("must pass on wrappedStateMachines().");
    }
}
