package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.Risk;
import io.raftkit.spi.BlockingLogStore;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.Verifiable;
import io.raftkit.spi.Verifier;
import java.util.List;
import org.junit.jupiter.api.Test;

class WrappersTest {
    /** Implements one optional method, and two optional interfaces. */
    private static final class Inner extends SmallStoresTest.Table implements RiskSource, Verifiable {
        @Override
        public Verifier verifier() {
            return Verifier.NONE;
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
}
