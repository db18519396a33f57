package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.codec.MessageCodec;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A transport on a message broker has no connections and no ports, and its messages are small. */
class BrokerTransportsTest {
    private static final String IN_USE = "anAddressThatIsInUseIsRefused";

    /** A correct transport, with steps that a subclass gets wrong. */
    static class OnABroker extends OverMemory {
        static final int MESSAGE_BYTES = 1 << 16;

        private final List<Client> subscribers = new CopyOnWriteArrayList<>();
        private final AtomicInteger oversized = new AtomicInteger();

        int declaredBytes() {
            return MESSAGE_BYTES - MessageCodec.MAX_OVERHEAD_BYTES;
        }

        boolean accepts(ClusterId own, ClusterId other) {
            return own.equals(other) || own.equals(ClusterId.NONE) || other.equals(ClusterId.NONE);
        }

        @Override
        protected Transport create(Endpoint self) {
            return new Client(self.id());
        }

        @Override
        protected boolean listensOnItsAddress() {
            return false;
        }

        @Override
        protected boolean tellsThatAPeerHasClosed() {
            return false;
        }

        @Override
        protected Optional<AutoCloseable> deafServer(Endpoint self) {
            return Optional.of(() -> {});
        }

        @AfterEach
        void noMessageExceededTheLimit() {
            assertThat(oversized).hasValue(0);
        }

        private final class Client implements Transport {
            private final NodeId id;
            private volatile ClusterId cluster = ClusterId.NONE;
            private @Nullable Receiver receiver;

            Client(NodeId id) {
                this.id = id;
            }

            @Override
            public synchronized void start(Local local, Receiver target) {
                receiver = target;
                subscribers.add(this);
            }

            @Override
            public void reconfigure(ClusterId next, List<Endpoint> members, List<Endpoint> others) {
                cluster = next;
            }

            @Override
            public int maxPayloadBytes() {
                return declaredBytes();
            }

            @Override
            public void send(NodeId to, Envelope envelope) {
                if (MessageCodec.encode(envelope).sizeBytes() > MESSAGE_BYTES) {
                    oversized.incrementAndGet();
                    return;
                }
                subscribers.stream().filter(each -> each.id.equals(to)).forEach(each -> each.deliver(id, envelope));
            }

            private synchronized void deliver(NodeId from, Envelope envelope) {
                if (receiver != null && accepts(cluster, envelope.cluster())) {
                    receiver.receive(from, envelope);
                } else if (receiver != null) {
                    receiver.metAtItsAddress(from, envelope.cluster());
                }
            }

            @Override
            public synchronized void close() {
                receiver = null;
                subscribers.remove(this);
            }
        }
    }

    static final class HearsOtherClusters extends OnABroker {
        @Override
        boolean accepts(ClusterId own, ClusterId other) {
            return true;
        }
    }

    static final class ForgetsTheOverhead extends OnABroker {
        @Override
        int declaredBytes() {
            return MESSAGE_BYTES;
        }
    }

    @Test
    void aCorrectOnePasses() {
        ContractRun run = ContractRun.of(OnABroker.class);

        assertThat(run.failures()).isEmpty();
        assertThat(run.passed()).isEqualTo(18);
    }

    @Test
    void theTestOfAnAddressInUseIsReportedAsSkipped() {
        assertThat(ContractRun.gapsOf(OnABroker.class, IN_USE)).contains(IN_USE, "does not listen on an address");
    }

    @Test
    void oneThatIgnoresTheClusterOfAnEnvelopeFails() {
        assertThat(ContractRun.of(HearsOtherClusters.class, "serversOfAnotherClusterAreNotHeard")
                        .complaints())
                .singleElement()
                .asString()
                .contains("messages from another cluster are not delivered");
    }

    @Test
    void oneThatCarriesLessThanItsLowLimitFails() {
        assertThat(ContractRun.of(ForgetsTheOverhead.class, "aMessageOfTheLargestSizeArrivesWhole")
                        .complaints())
                .singleElement()
                .asString()
                .contains("a message of the maximum size is delivered");
    }
}
