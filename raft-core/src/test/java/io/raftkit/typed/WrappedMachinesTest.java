package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.StateMachines;
import io.raftkit.fixtures.Alarms;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.machines.MachineStack;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.model.Risk;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.spi.DurableStateMachine.Commit;
import io.raftkit.spi.ForwardingStateMachine;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A wrapper declares what it wraps, and either keeps the safeguards of those state machines or is reported. */
class WrappedMachinesTest extends DepositVersions {
    private static final Protocol<String, String, String> TEXT = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);

    /** Has only the required methods, and does not declare what it wraps. */
    private static class Undeclared implements StateMachine {
        final StateMachine inner;

        Undeclared(StateMachine inner) {
            this.inner = inner;
        }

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

    private static final class Minimal extends Undeclared {
        Minimal(StateMachine inner) {
            super(inner);
        }

        @Override
        public List<?> wrappedStateMachines() {
            return List.of(inner);
        }
    }

    /** Works as a wrapper without a declaration did in 0.10.0. */
    private static final class Opaque extends Undeclared {
        Opaque(StateMachine inner) {
            super(inner);
        }

        @Override
        public List<?> wrappedStateMachines() {
            return List.of();
        }
    }

    private static class Complete extends ForwardingStateMachine {
        Complete(StateMachine inner) {
            super(inner);
        }
    }

    private UnaryOperator<StateMachine> wrapper = Opaque::new;

    @Override
    <C> StateMachine machine(String id, Version<C> version) {
        return wrapper.apply(version.machine());
    }

    private static List<String> warnings(StateMachine machine) {
        return MachineStack.of(machine).warnings();
    }

    @Test
    void wrapperThatDisablesTheChecksIsARiskFromTheFirstStart() {
        wrapper = Minimal::new;
        startAll(PLAIN, 1);

        assertThat(cluster.node("n3").risks()).map(Risk::kind).containsExactly(Risk.Kind.SETUP);
        assertThat(cluster.node("n3").risks().toString())
                .contains("Minimal must pass on check(), comparedPart().", "ForwardingStateMachine");
    }

    @Test
    void depositThatIsSkippedBehindAWrapperIsARisk() {
        wrapper = Minimal::new;
        features = Levels.REVISED_RULES; // without schemas, which would refuse the start
        begin(PLAIN, new Plain.Deposit(250));

        restartAll(RENAMED, 1);

        assertAllHave(0);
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

        assertThat(warnings(new Minimal(echo))).isEmpty();
        assertThat(warnings(new Minimal(new Complete(echo)))).isEmpty();
    }

    @Test
    void referenceToASiblingIsNotWrapping() {
        Alarms sibling = new Alarms();

        assertThat(warnings(StateMachines.of("a", new Opaque(sibling)).and("b", sibling)))
                .isEmpty();
    }

    @Test
    void omissionsAreFoundAtAnyDepth() {
        StateMachine parts = StateMachines.of("a", new Alarms()).and("b", new Complete(new Text()));

        assertThat(warnings(new Complete(new Minimal(parts))))
                .singleElement()
                .asString()
                .contains("Minimal must pass on nextTimer(), sessionEnded().");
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
    void wrapperWithoutADeclarationIsRefusedWhateverItWraps() {
        assertThatThrownBy(() ->
                        cluster.start("n1", node -> node.members("n1=n1").stateMachine(new Undeclared(new Echo()))))
                .hasMessageContainingAll(
                        "Undeclared holds a state machine in the field inner",
                        "wrappedStateMachines()",
                        "ForwardingStateMachine",
                        "sessionEnded");
        assertThatThrownBy(() -> check(new Complete(new Undeclared(new Echo()) {})))
                .hasMessageContaining("in the field inner");
    }

    @Test
    @SuppressWarnings("UnusedVariable") // only their types matter
    void typeOfAFieldDecidesAndNotItsValue() {
        class Router extends Echo {
            private final Map<String, List<? extends StateMachine>> tenants = Map.of();
        }
        class Shards<M extends StateMachine> extends Echo {
            private M @Nullable [] shards;
        }
        class Observed<S extends Iterable<S>> extends Echo {
            private static final StateMachine SAMPLE = new Echo();
            private @Nullable Consumer<StateMachine> listener;
            private final List<S> trees = List.of();
        }
        Alarms captured = new Alarms();
        StateMachine anonymous = new Echo() {
            @Override
            public Bytes query(Bytes query) {
                return captured.query(query);
            }
        };

        assertThatThrownBy(() -> check(new Router())).hasMessageContaining("tenants");
        assertThatThrownBy(() -> check(new Shards<>())).hasMessageContaining("shards");
        assertThatThrownBy(() -> check(anonymous)).hasMessageContaining("captured");
        assertThat(new Observed<>().wrappedStateMachines()).isEmpty();
    }

    private static class Typed implements TypedStateMachine<String, String, String> {
        @Override
        public String apply(ApplyContext context, String command) {
            return command;
        }

        @Override
        public String query(String query) {
            return query;
        }

        @Override
        public Capture capture() {
            return target -> target.write(1);
        }

        @Override
        public void restore(InputStream source) {}
    }

    private static StateMachine typedAround(TypedStateMachine<String, String, String> inner) {
        return TEXT.stateMachine(new Typed() {
            @Override
            public List<?> wrappedStateMachines() {
                return List.of(inner);
            }
        });
    }

    @Test
    void typedWrapperFollowsTheSameRules() {
        Typed ending = new Typed() {
            @Override
            public void sessionEnded(ApplyContext context, long session) {}
        };
        Typed checking = new Typed() {
            @Override
            public void checkProposal(String command) {}
        };
        Typed undeclared = new Typed() {
            @Override
            public String query(String query) {
                return ending.query(query);
            }
        };

        assertThatThrownBy(() -> check(TEXT.stateMachine(undeclared)))
                .hasMessageContaining("override wrappedStateMachines()")
                .hasMessageNotContaining("ForwardingStateMachine");
        assertThatThrownBy(() -> check(typedAround(ending))).hasMessageContaining("must pass on sessionEnded()");
        assertThat(warnings(typedAround(checking))).singleElement().asString().contains("checkProposal()");
        assertThat(warnings(typedAround(new Typed()))).isEmpty();
    }

    @Test
    void typedWrapperMustNotHideAStateOnDisk() {
        class OnDisk extends Typed implements DurableTypedStateMachine<String, String, String> {
            @Override
            public Bytes position() {
                return Bytes.EMPTY;
            }

            @Override
            public Commit commit(Bytes position) {
                return () -> {};
            }
        }

        assertThatThrownBy(() -> ApplicationState.of(typedAround(new OnDisk())))
                .hasMessageContainingAll("OnDisk", "never be committed", "DurableTypedStateMachine");
    }

    @Test
    void wrapperPassesOnTheEndsOfSessionsFromANewVersionOn() {
        Map<String, List<Long>> ended = new HashMap<>();
        Function<String, StateMachine> inner = id -> {
            ended.put(id, new ArrayList<>());
            return new Echo() {
                @Override
                public void sessionEnded(ApplyContext context, long session) {
                    Objects.requireNonNull(ended.get(id)).add(session);
                }
            };
        };
        ids.forEach(id -> startWith(id, new Opaque(inner.apply(id)), 1));
        openAndCloseSession();

        long last = 0;
        for (String id : ids) {
            cluster.stop(id);
            RaftNode node = startWith(
                    id,
                    new Complete(inner.apply(id)) {
                        @Override
                        public void sessionEnded(ApplyContext context, long session) {
                            if (context.applicationVersion() >= 2) {
                                super.sessionEnded(context, session);
                            }
                        }
                    },
                    2);
            cluster.await(() -> node.health().isReady());
            cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(5));
            last = openAndCloseSession();
        }

        assertThat(ended.values()).hasSize(3).containsOnly(List.of(last));
    }

    private RaftNode startWith(String id, StateMachine machine, int version) {
        return cluster.start(
                id,
                node -> node.members("n1=n1", "n2=n2", "n3=n3")
                        .applicationVersion(version)
                        .stateMachine(machine));
    }

    private long openAndCloseSession() {
        cluster.await(
                () -> ids.stream().allMatch(id -> cluster.node(id).health().isReady()));
        Session session = cluster.get(Session.open(cluster.node("n1")));
        session.close();
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
        return session.id();
    }
}
