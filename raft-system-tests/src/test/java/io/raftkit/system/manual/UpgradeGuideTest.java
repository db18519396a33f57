package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.testkit.upgrade.Application;
import io.raftkit.testkit.upgrade.Upgrade;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.JsonCodec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.Since;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** "Test an upgrade" of docs/guides/TESTING.md. */
@Tag("check") // runs in that stage
@Tag("full")
class UpgradeGuideTest {
    abstract static class Balance<C> extends DeclaredStateMachine<C, String, Long, Long> {
        private final transient ToLongFunction<C> value;

        Balance(ToLongFunction<C> value) {
            super(0L);
            this.value = value;
        }

        @Override
        public Long apply(ApplyContext context, C command) {
            setState(state() + value.applyAsLong(command));
            return state();
        }

        @Override
        public Long query(String any) {
            return state();
        }
    }

    static final class OldBank extends Balance<OldBank.Deposit> {
        static final Protocol<OldBank.Deposit, String, Long> PROTOCOL = protocol(OldBank.Deposit.class);

        record Deposit(long amount, long fee) {}

        OldBank() {
            super(deposit -> deposit.amount() - deposit.fee());
        }
    }

    static final class Bank extends Balance<Bank.Deposit> {
        static final Protocol<Bank.Deposit, String, Long> PROTOCOL = protocol(Bank.Deposit.class);

        record Deposit(long amount, long fee, @Since(2) long bonus) {}

        Bank() {
            super(deposit -> deposit.amount() - deposit.fee() + deposit.bonus());
        }
    }

    static final class FreeBank extends Balance<FreeBank.Deposit> {
        @JsonIgnoreProperties("fee")
        record Deposit(long amount) {}

        FreeBank() {
            super(FreeBank.Deposit::amount);
        }
    }

    private static <C> Protocol<C, String, Long> protocol(Class<C> commands) {
        return new Protocol<>(JsonCodec.of(commands), Codec.TEXT, JsonCodec.of(Long.class));
    }

    @Test
    void anAddedFieldPassesAndARemovedOneThatWasUsedFails(@TempDir Path directory) throws IOException {
        var first = Application.of(1, OldBank.PROTOCOL, OldBank::new)
                .commands(random -> new OldBank.Deposit(random.nextInt(100), random.nextInt(3)))
                .queries(random -> "balance");
        var second = Application.of(2, Bank.PROTOCOL, Bank::new)
                .commands(random -> new Bank.Deposit(random.nextInt(100), random.nextInt(3), random.nextInt(2)))
                .queries(random -> "balance");

        Upgrade.of(first, second).run();

        Path file = directory.resolve("bank-1.txt");
        first.record(file);
        Upgrade.of(file, second).run();

        var free = Application.of(2, protocol(FreeBank.Deposit.class), FreeBank::new)
                .commands(random -> new FreeBank.Deposit(random.nextInt(100)))
                .queries(random -> "balance");
        assertThatThrownBy(Upgrade.of(first, free)::run).hasMessageContainingAll("fee", "has different effects");
        assertThatThrownBy(Upgrade.of(file, free)::run)
                .hasMessageContainingAll("fee", "the recorded version 1 returned");
    }

    @Test
    void thePageShowsThisCode() throws IOException {
        String page = Files.readString(Path.of("../docs/guides/TESTING.md"));
        int start = page.indexOf("var first");

        assertThat(Files.readString(Path.of("src/test/java/io/raftkit/system/manual/UpgradeGuideTest.java")))
                .containsIgnoringWhitespaces(page.substring(start, page.indexOf("```", start)));
    }
}
