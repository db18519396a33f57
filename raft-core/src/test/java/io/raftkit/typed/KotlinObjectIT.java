package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.UUID;
import kotlin.Metadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Classes as the Kotlin compiler makes them; {@code KotlinIT} uses the compiler itself. An integration test, because
 * unit tests run without kotlin-stdlib.
 */
@ParameterizedClass
@EnumSource(Flavour.class)
class KotlinObjectIT {
    private final Flavour flavour;

    KotlinObjectIT(Flavour flavour) {
        this.flavour = flavour;
    }

    sealed interface Command {}

    record Batch(List<Command> commands) implements Command {}

    @Metadata
    static final class Reset implements Command {
        public static final Reset INSTANCE = new Reset();

        private Reset() {}
    }

    /** An ordinary class, whose companion has an {@code INSTANCE}. */
    @Metadata
    static final class Add implements Command {
        public static final Add INSTANCE = new Add();
        public int amount;

        private Add() {}
    }

    static class Identified {
        @JsonProperty
        public final String id = UUID.randomUUID().toString();
    }

    @Metadata
    static final class Flush extends Identified implements Command {
        public static final Flush INSTANCE = new Flush();

        private Flush() {}
    }

    private Command deliver(Command command) {
        Codec<Command> codec = flavour.of(Command.class);
        return Flavour.command(codec, codec.encode(command));
    }

    @Test
    void objectIsDecodedAsItsSingletonAtAnyDepth() {
        Batch batch = new Batch(List.of(Reset.INSTANCE));

        assertThat(deliver(Reset.INSTANCE)).isSameAs(Reset.INSTANCE);
        assertThat(deliver(batch)).isEqualTo(batch);
    }

    static class Noted {
        public String note = "";
    }

    @Metadata
    static final class Annotate extends Noted implements Command {
        public static final Annotate INSTANCE = new Annotate();

        private Annotate() {}
    }

    @Metadata
    static final class Count implements Command {
        public static final Count INSTANCE = new Count();
        static int count;

        private Count() {}
    }

    @Test
    void objectWithStateIsRefusedAsANewCommand() {
        var protocol = new Protocol<>(flavour.of(Command.class), Codec.TEXT, Codec.TEXT);

        assertThat(protocol.command(Reset.INSTANCE).toUtf8()).contains("Reset");
        for (Command object : List.of(Annotate.INSTANCE, Count.INSTANCE, Flush.INSTANCE)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> protocol.command(new Batch(List.of(object))))
                    .withMessageContainingAll(object.getClass().getName(), "Make it a class");
        }
    }

    @Test
    void sentValuesAreNeverReplacedByThoseOfASingleton() {
        Add add = new Add();
        add.amount = 5;
        Flush ofOtherJvm = new Flush();

        assertThat(((Add) deliver(add)).amount).isEqualTo(5);
        assertThat(((Flush) deliver(ofOtherJvm)).id).isEqualTo(ofOtherJvm.id);
    }
}
