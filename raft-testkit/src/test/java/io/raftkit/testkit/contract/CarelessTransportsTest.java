package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.Transport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Transports that deliver correctly, and are wrong about addresses, loops or themselves: one check finds each. */
@Tag("full")
class CarelessTransportsTest {
    /** A network in which a message arrives only if its sender knows the address of the receiver. */
    abstract static class WithAddresses extends OverMemory {
        private final Map<NodeId, String> addresses = new HashMap<>();

        @Override
        protected Endpoint endpoint(NodeId id) {
            return new Endpoint(id, "host-of-" + id);
        }

        @Override
        protected boolean triesHintedAddresses() {
            return true;
        }

        /** The address to keep when a second one is named. */
        abstract String choose(String old, String named);

        @Override
        protected Transport create(Endpoint self) {
            addresses.put(self.id(), self.address());
            return new ForwardingTransport(super.create(self)) {
                private final Map<NodeId, String> known = new HashMap<>();

                @Override
                public void reconfigure(ClusterId cluster, List<Endpoint> members, List<Endpoint> others) {
                    members.forEach(each -> known.merge(each.id(), each.address(), WithAddresses.this::choose));
                    super.reconfigure(cluster, members, others);
                }

                @Override
                public void send(NodeId to, Envelope envelope) {
                    if (Objects.equals(addresses.get(to), known.get(to))) {
                        super.send(to, envelope);
                    }
                }
            };
        }
    }

    static final class KeepsTheFirstAddress extends WithAddresses {
        @Override
        String choose(String old, String named) {
            return old;
        }
    }

    static final class IgnoresHints extends WithAddresses {
        @Override
        String choose(String old, String named) {
            return named;
        }
    }

    /** Returns from close at once. */
    static final class ClosesInTheBackground extends OverMemory {
        @Override
        protected Transport create(Endpoint self) {
            return new ForwardingTransport(super.create(self)) {
                @Override
                public void close() {
                    new Thread(whole::close).start();
                }
            };
        }
    }

    /** Opens a loop that nothing runs. */
    static final class OffersADeadLoop extends OverMemory {
        @Override
        protected Transport create(Endpoint self) {
            return new ForwardingTransport(super.create(self)) {
                @Override
                public Optional<EventLoop> openLoop(String name) {
                    return Optional.of(new ManualEventLoop());
                }
            };
        }
    }

    /** Does not end its loop. */
    static final class LeavesItsLoopRunning extends OverMemory {
        @Override
        protected Transport create(Endpoint self) {
            return new ForwardingTransport(super.create(self)) {
                @Override
                public Optional<EventLoop> openLoop(String name) {
                    return Optional.of(loop);
                }
            };
        }
    }

    /** Declares another limit on each server. */
    static final class HasALimitOfItsOwn extends OverMemory {
        @Override
        protected Transport create(Endpoint self) {
            return new ForwardingTransport(super.create(self)) {
                @Override
                public int maxPayloadBytes() {
                    return self.id().value().equals("n1") ? 1000 : 2000;
                }
            };
        }
    }

    /** Says that no address can be reached. */
    static final class DeniesItsAddress extends OverMemory {
        @Override
        protected Transport create(Endpoint self) {
            return new ForwardingTransport(super.create(self)) {
                @Override
                public boolean isReachable(String address) {
                    return false;
                }
            };
        }
    }

    /** Makes a healthy node look cut off. */
    static final class IsNeverConnected extends OverMemory {
        @Override
        protected Transport create(Endpoint self) {
            return new ForwardingTransport(super.create(self)) {
                @Override
                public Optional<Link> link(NodeId peer) {
                    return Optional.of(new Link(false, 0, 1));
                }
            };
        }
    }

    /** Makes a node that is cut off look healthy. */
    static final class IsAlwaysConnected extends OverMemory {
        @Override
        protected Transport create(Endpoint self) {
            return new ForwardingTransport(super.create(self)) {
                @Override
                public Optional<Link> link(NodeId peer) {
                    return Optional.of(new Link(true, 0, 1));
                }
            };
        }
    }

    /** Stops its node when another one has stopped. */
    static final class FailsWithAConnection extends OverMemory {
        @Override
        protected Transport create(Endpoint self) {
            return new ForwardingTransport(super.create(self)) {
                @Override
                void disconnected(Receiver receiver, NodeId peer) {
                    receiver.failed(new IllegalStateException("connection reset"));
                }
            };
        }
    }

    /** Is correct: needs the calls that a node makes, in their order. */
    static final class ReliesOnTheOrderOfCalls extends OverMemory {
        @Override
        protected Transport create(Endpoint self) {
            return new ForwardingTransport(super.create(self)) {
                private final List<String> calls = new ArrayList<>();

                @Override
                public Optional<EventLoop> openLoop(String name) {
                    calls.add("openLoop");
                    return Optional.empty();
                }

                @Override
                public void start(Local local, Receiver receiver) {
                    calls.add("start");
                    super.start(local, receiver);
                }

                @Override
                public void hint(List<Endpoint> servers) {
                    calls.add("hint");
                }

                @Override
                public void reconfigure(ClusterId cluster, List<Endpoint> members, List<Endpoint> others) {
                    assertThat(calls).containsExactly("openLoop", "start", "hint");
                    super.reconfigure(cluster, members, others);
                }
            };
        }
    }

    static Stream<Arguments> brokenOnes() {
        return Stream.of(
                Arguments.of(
                        FailsWithAConnection.class, "aServerThatIsStartedAgainIsReachedAgain", "failed is not called"),
                Arguments.of(KeepsTheFirstAddress.class, "aServerIsReachedAtItsNewAddress", "replaces the address"),
                Arguments.of(IgnoresHints.class, "serversThatHaveAllMovedAreFoundByHints", "given to hint"),
                Arguments.of(ClosesInTheBackground.class, "closeWaitsForARunningDelivery", "close waits until"),
                Arguments.of(
                        OffersADeadLoop.class,
                        "theLoopOfATransportDeliversItsMessagesAndEndsWithIt",
                        "a task of the loop"),
                Arguments.of(
                        LeavesItsLoopRunning.class,
                        "theLoopOfATransportDeliversItsMessagesAndEndsWithIt",
                        "added after close"),
                Arguments.of(
                        HasALimitOfItsOwn.class,
                        "theTransportDescribesItselfAndItsLinksTruly",
                        "the same on all servers"),
                Arguments.of(
                        DeniesItsAddress.class, "theTransportDescribesItselfAndItsLinksTruly", "isReachable is true"),
                Arguments.of(
                        IsNeverConnected.class,
                        "theTransportDescribesItselfAndItsLinksTruly",
                        "which receives its messages"),
                Arguments.of(
                        IsAlwaysConnected.class,
                        "theTransportDescribesItselfAndItsLinksTruly",
                        "a server that does not exist"));
    }

    @ParameterizedTest
    @MethodSource("brokenOnes")
    void theCheckNamesThePromiseThatIsBroken(Class<?> contract, String check, String promise) {
        assertThat(ContractRun.of(contract, check).complaints())
                .singleElement()
                .asString()
                .contains(promise);
    }

    @Test
    void aTransportThatReliesOnTheOrderOfCallsPasses() {
        ContractRun run = ContractRun.of(ReliesOnTheOrderOfCalls.class, "everyServerReachesEveryOther");
        assertThat(run.failures()).isEmpty();
        assertThat(run.passed()).isOne();
    }
}
