package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftkit.fixtures.Holder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A snapshot holds only the declared state, so any other field is lost at a restart. */
@SuppressWarnings("UnusedVariable") // only the declarations matter
class FieldsBesideStateTest {
    private final String suffix = String.valueOf('!');

    private static class Numbering extends Holder<String> {
        private long nextId;

        Numbering() {
            super("");
        }
    }

    @Test
    void anOrdinaryFieldIsRefusedAlsoInASuperclass() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Numbering() {})
                .withMessageContainingAll("nextId of " + Numbering.class.getName(), "mark it transient");
    }

    @Test
    void aFinalFieldIsRefusedBecauseItsContentCanChange() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Holder<String>("") {
                    private final List<String> seen = new ArrayList<>();
                })
                .withMessageContaining("seen");
    }

    @Test
    void aDelegatedPropertyOfKotlinIsRefusedWithItsOwnCure() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Holder<String>("") {
                    private final Object index$delegate = new Object();
                })
                .withMessageContainingAll("the field index of", "@delegate:Transient");
    }

    @Test
    void transientStaticAndGeneratedFieldsAreAccepted() {
        String captured = String.valueOf('?');
        Holder<String> holder = new Holder<>("a") {
            private static final int LIMIT = 1;
            private transient int cache;
            private boolean CGLIB$BOUND;

            @Override
            public String query(String query) {
                return state() + captured + suffix;
            }
        };

        assertThat(holder.query("")).isEqualTo("a?!");
    }
}
