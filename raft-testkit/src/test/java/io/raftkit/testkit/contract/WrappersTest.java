package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Risk;
import io.raftkit.spi.BlockingLogStore;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class WrappersTest {
    /** Implements one optional method, and two optional interfaces. */
    private static final class Inner extends SmallStoresTest.Table implements RiskSource, Verifiable {
        private final Verifier verifier = new Verifier() {
            @Override
            public Pass begin() {
                return () -> -1;
            }
        };

        @Override
        public Verifier verifier() {
            return verifier;
        }

        @Override
        public boolean runsShort() {
            return true;
        }

        @Override
        public List<Risk> risks() {
            return List.of();
        }
    }

    private static class Outer extends SmallStoresTest.Table {
        final Inner inner = new Inner();
    }

    @Test
    void droppedMethodsAreFoundAlsoInsideABlockingLogStore() {
        assertThatThrownBy(() -> Wrappers.checkDropsNothing(new BlockingLogStore(new Outer())))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll(
                        "risks(), runsShort(), verifier() of", "$Inner, which the wrapper", "$Outer does not");
    }

    @Test
    void droppedCheckpointsAreFound() {
        assertThatThrownBy(
                        () -> Wrappers.checkDropsNothing(new UnclaimedStoreTest.Unclaimed(new MemorySnapshotStore())))
                .hasMessageContainingAll("saveCheckpoint()", "openCheckpoint()", "deleteCheckpoint()");
    }

    @Test
    void aMethodMayBePassedOnOrDroppedOnPurpose() {
        Outer outer = new Outer() {
            @Override
            public boolean runsShort() {
                return inner.runsShort();
            }
        };
        Wrappers.checkDropsNothing(outer, "risks", "verifier");
    }

    @Test
    void theCheckDoesNotPassIfItFindsNothingToCompare() {
        assertThatThrownBy(() -> Wrappers.checkDropsNothing(new Inner())).hasMessageContaining("no wrapped adapter");
    }

    @Test
    void aBlockingLogStoreHasTheVerifierOfItsLog() {
        Inner log = new Inner();

        assertThat(Verifiable.of(new BlockingLogStore(log))).isSameAs(log.verifier());
        assertThat(Verifiable.of(new BlockingLogStore(new Outer()))).isSameAs(Verifier.NONE);
    }

    @Test
    void aWrapperOfABlockingLogStoreNeedsAVerifierOnlyIfTheLogHasOne() {
        Wrappers.checkDropsNothing(new Plain(new BlockingLogStore(new SmallStoresTest.HasIntKeys())), "risks");

        assertThatThrownBy(() -> Wrappers.checkDropsNothing(new Plain(new BlockingLogStore(new Inner())), "risks"))
                .hasMessageContaining("verifier()");
    }

    private record Plain(LogStore store) implements LogStore {
        @Override
        public RecoveredLog recover(Context context) {
            return store.recover(context);
        }

        @Override
        public CompletionStage<Void> write(LogWrite write) {
            return store.write(write);
        }

        @Override
        public CompletionStage<Void> reset(LogId last) {
            return store.reset(last);
        }

        @Override
        public List<LogEntry> read(long after, long upTo, long maxBytes) {
            return store.read(after, upTo, maxBytes);
        }

        @Override
        public void compact(LogId upTo) {
            store.compact(upTo);
        }

        @Override
        public void close() {
            store.close();
        }
    }
}
