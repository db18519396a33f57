package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkit.model.Bytes;
import io.raftkit.shapes.ApplyScope;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A command that is a class is refused if it would lose a value, and only then. */
@ParameterizedClass
@EnumSource(Flavour.class)
class ClassCommandsTest {
    private final Flavour flavour;

    ClassCommandsTest(Flavour flavour) {
        this.flavour = flavour;
    }

    static class Account {
        public String account = "alice";
    }

    static class Block extends Account {
        boolean isBlocked;

        public Block() {}

        public boolean isBlocked() {
            return isBlocked;
        }
    }

    private static <B extends Block> B blocked(B block) {
        block.isBlocked = true;
        return block;
    }

    private static <T> Bytes send(Codec<T> codec, T command) {
        return new Protocol<>(codec, Codec.TEXT, Codec.TEXT).command(command);
    }

    private <T> T deliver(Class<T> type, T command) {
        Codec<T> codec = flavour.of(type);
        Bytes sent = send(codec, command);
        assertThat(codec.check(sent)).isZero();
        return Flavour.command(codec, sent);
    }

    private <T> void assertSenderRefuses(Class<T> type, T command, String field) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> send(flavour.of(type), command))
                .withMessageContainingAll("would lose", field, "@JsonProperty");
    }

    private <T> void assertBothRefuse(Class<T> type, T command, String field) {
        assertSenderRefuses(type, command, field);
        Codec<T> codec = flavour.of(type);
        Bytes ofOlderClient = codec.encode(command);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.check(ofOlderClient))
                .withMessageContainingAll("would lose", field);
    }

    record Batch(boolean blocked, Map<String, List<Block>> blocks) {}

    @Test
    void flagThatWouldBeLostIsRefusedAtAnyDepth() {
        assertBothRefuse(Block.class, blocked(new Block()), "Block.blocked");
        assertBothRefuse(
                Batch.class, new Batch(true, Map.of("a", List.of(new Block(), blocked(new Block())))), "Block.blocked");
    }

    static final class Created {
        public String account = "alice";
        private final boolean isBlocked;

        @JsonCreator
        Created(@JsonProperty("isBlocked") boolean value) {
            this.isBlocked = value;
        }

        @JsonProperty("blocked")
        public boolean blocked() {
            return isBlocked;
        }
    }

    @Test
    void constructorThatExpectsAnotherNameIsRefused() {
        Codec<Created> codec = flavour.of(Created.class);
        Created command = new Created(true);
        // Some mappers write the field too, because the constructor names it.
        if (codec.decode(codec.encode(command)).blocked()) {
            assertThat(deliver(Created.class, command).blocked()).isTrue();
        } else {
            assertBothRefuse(Created.class, command, "Created.blocked");
        }
    }

    static final class Flags extends Account {
        private int bits;

        public boolean isUrgent() {
            return bits % 2 == 1;
        }
    }

    @Test
    void senderNoticesAFieldBehindAGetterOfAnotherName() {
        Flags flags = new Flags();
        flags.bits = 1;

        assertSenderRefuses(Flags.class, flags, "Flags.urgent");
    }

    static final class Hidden extends Account {
        private final int amount;

        Hidden() {
            this.amount = 0;
        }

        private Hidden(int price, int count) {
            this.amount = price * count;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Hidden hidden && amount == hidden.amount;
        }

        @Override
        public int hashCode() {
            return amount;
        }
    }

    @Test
    void senderNoticesAFieldWithoutAGetterByEquals() {
        assertSenderRefuses(Hidden.class, new Hidden(2, 3), "Hidden.amount");
        assertThat(deliver(Hidden.class, new Hidden())).isEqualTo(new Hidden());
    }

    @Test
    void committedCommandsAndCodeInApplyWorkAsBefore() {
        Codec<Block> codec = flavour.of(Block.class);
        Bytes logged = ApplyScope.run(() -> send(codec, blocked(new Block())));

        assertThat(logged.toUtf8()).isEqualTo("{\"account\":\"alice\",\"blocked\":true}");
        assertThat(Flavour.command(codec, logged).isBlocked()).isFalse();
        assertThat(Flavour.earlierCommand(codec, logged).isBlocked()).isFalse();
        assertThat((int) ApplyScope.run(() -> codec.check(logged))).isZero();
    }

    static final class Annotated extends Account {
        @JsonProperty
        private boolean isBlocked;

        public boolean isBlocked() {
            return isBlocked;
        }
    }

    @Test
    void advisedAnnotationKeepsTheValueAndChangesNoCommittedCommand() {
        Annotated command = new Annotated();
        command.isBlocked = true;
        Bytes logged = flavour.of(Block.class).encode(blocked(new Block()));

        assertThat(deliver(Annotated.class, command).isBlocked()).isTrue();
        assertThat(Flavour.command(flavour.of(Annotated.class), logged).isBlocked())
                .isFalse();
    }

    static final class WithSetter extends Block {
        public void setBlocked(boolean value) {
            isBlocked = value;
        }
    }

    static final class Ignored extends Block {
        @JsonIgnore
        @Override
        public boolean isBlocked() {
            return isBlocked;
        }
    }

    static final class ReadOnly extends Block {
        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        @Override
        public boolean isBlocked() {
            return isBlocked;
        }
    }

    static final class Computed extends Account {
        private static final AtomicLong CLOCK = new AtomicLong();
        private int cache;

        @JsonIgnore
        private boolean isTraced;

        private transient boolean isSent;

        public int getLength() {
            if (cache == 0) {
                cache = account.length();
            }
            return cache;
        }

        public long getAge() {
            return CLOCK.incrementAndGet();
        }

        public boolean isLocal() {
            return isSent || isTraced;
        }
    }

    @Test
    void classesThatLoseNothingOrDoSoOnPurposeAreAccepted() {
        Computed computed = new Computed();
        computed.account = "bob";
        computed.isSent = true;
        computed.isTraced = true;

        assertThat(deliver(Block.class, new Block()).isBlocked()).isFalse();
        assertThat(deliver(WithSetter.class, blocked(new WithSetter())).isBlocked())
                .isTrue();
        assertThat(deliver(Ignored.class, blocked(new Ignored())).isBlocked()).isFalse();
        assertThat(deliver(ReadOnly.class, blocked(new ReadOnly())).isBlocked()).isFalse();
        assertThat(deliver(Computed.class, computed).getLength()).isEqualTo(3);
    }
}
