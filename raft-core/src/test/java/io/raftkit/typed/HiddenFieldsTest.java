package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkit.model.Bytes;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A private field without a getter refuses a command if its data would be lost, and only then. */
@ParameterizedClass
@EnumSource(Flavour.class)
@SuppressWarnings("UnusedVariable") // the codec reads the fields by reflection
class HiddenFieldsTest {
    private final Flavour flavour;

    HiddenFieldsTest(Flavour flavour) {
        this.flavour = flavour;
    }

    private <T> Bytes send(Class<T> type, T command) {
        return new Protocol<>(flavour.of(type), Codec.TEXT, Codec.TEXT).command(command);
    }

    private <T> T deliver(Class<T> type, T command) {
        return Flavour.command(flavour.of(type), send(type, command));
    }

    private <T> void assertRefused(Class<T> type, T command, String field) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> send(type, command))
                .withMessageContainingAll("would lose", field, "@JsonProperty", "transient");
    }

    record Money(long cents) {}

    static final class Deposit {
        public String account = "alice";
        private long amount;
        private boolean notifies = true;
        private @Nullable Money fee;
        private byte @Nullable [] receipt;
        private final List<String> tags = new ArrayList<>();

        long amount() {
            return amount;
        }

        void tag(String tag) {
            tags.add(tag);
        }
    }

    private static Deposit deposit(Consumer<Deposit> change) {
        Deposit deposit = new Deposit();
        change.accept(deposit);
        return deposit;
    }

    record Batch(List<Deposit> deposits) {}

    @Test
    void dataOfAnyTypeIsRefusedAtAnyDepth() {
        assertRefused(Deposit.class, deposit(each -> each.amount = 500), "Deposit.amount");
        assertRefused(Deposit.class, deposit(each -> each.notifies = false), "Deposit.notifies");
        assertRefused(Deposit.class, deposit(each -> each.fee = new Money(5)), "Deposit.fee");
        assertRefused(Deposit.class, deposit(each -> each.receipt = new byte[] {1}), "Deposit.receipt");
        assertRefused(Deposit.class, deposit(each -> each.tags.add("gift")), "Deposit.tags");
        assertRefused(
                Batch.class, new Batch(List.of(new Deposit(), deposit(each -> each.amount = 5))), "Deposit.amount");
        assertThat(deliver(Deposit.class, new Deposit()).account).isEqualTo("alice");
    }

    @Test
    void queryIsRefusedToo() {
        Queries<Deposit, String> queries = new Queries<>(flavour.of(Deposit.class), Codec.TEXT);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> queries.encode(deposit(each -> each.amount = 500)))
                .withMessageContaining("Deposit.amount");
    }

    /** Has data beside values that its methods compute. */
    static final class Order {
        static final List<String> CALLS = new ArrayList<>();

        public long id;
        public String path = "a/b";
        private long sum;
        private @Nullable List<String> parts;
        private final Map<String, Integer> positions = new HashMap<>();
        private boolean validated;
        private @Nullable Money fee;
        private int priority;
        private final Set<String> tags = new HashSet<>();

        Order() {}

        Order(long id, @Nullable Money charge) {
            this.id = id;
            fee = charge;
        }

        int priority() {
            return priority;
        }

        void addTag(String tag) {
            tags.add(tag);
        }

        long total() {
            sum = sum == 0 ? path.length() : sum;
            return sum;
        }

        int find(String segment) {
            List<String> segments = parts == null ? List.of(path.split("/", -1)) : parts;
            parts = segments;
            return positions.computeIfAbsent(segment, segments::indexOf);
        }

        void validate() {
            validated = true;
        }

        boolean send() {
            return CALLS.add("send");
        }

        @SuppressWarnings("UnusedMethod") // the codec must not call it either
        private boolean getNextId() {
            return CALLS.add("getNextId");
        }
    }

    @Test
    void valueThatAnyMethodComputesIsAccepted() {
        Order order = new Order(7, null);
        assertThat(order.total() + order.find("b")).isEqualTo(4);
        order.validate();

        assertThat(deliver(Order.class, order).total()).isEqualTo(3);
    }

    @Test
    void dataBesideComputedValuesIsRefusedWithoutCallingOtherMethodsThanGetters() {
        Order urgent = new Order();
        urgent.priority = 1;
        Order tagged = new Order();
        tagged.addTag("gift");

        assertRefused(Order.class, new Order(7, new Money(5)), "Order.fee");
        assertRefused(Order.class, urgent, "Order.priority");
        assertRefused(Order.class, tagged, "Order.tags");
        assertThat(Order.CALLS).isEmpty();
    }

    abstract static class Memo {
        protected int memo;
    }

    static final class Printed extends Memo {
        public String account = "alice";

        @Override
        public String toString() {
            memo = account.length();
            return account;
        }
    }

    @Test
    void inheritedFieldThatAGetterOfTheSubclassComputesIsAccepted() {
        Printed printed = new Printed();
        assertThat(printed).hasToString("alice");

        assertThat(deliver(Printed.class, printed)).hasToString("alice");
    }

    static final class Login {
        public String account = "alice";
        private String secret = "";
        private int digits;
        private long amount;

        @JsonIgnore
        public String getPassword() {
            return secret;
        }

        @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
        public void setPin(int pin) {
            digits = pin;
        }
    }

    @Test
    void fieldBehindAnExcludedAccessorIsAcceptedAndOthersAreNot() {
        Login login = new Login();
        login.secret = "open";
        login.setPin(1234);
        assertThat(deliver(Login.class, login).getPassword()).isEmpty();

        login.amount = 500;
        assertRefused(Login.class, login, "Login.amount");
    }

    static final class Created {
        public final String account;
        private final int length;
        private @Nullable String note;

        @JsonCreator
        Created(@JsonProperty("account") String account) {
            this(account, account.length());
        }

        Created(String account, int length) {
            this.account = account;
            this.length = length;
        }
    }

    @Test
    void fieldThatACreatorDerivesIsAcceptedAndOneThatItLeavesUnsetIsRefused() {
        Created noted = new Created("bob");
        noted.note = "rent";

        assertThat(deliver(Created.class, new Created("bob", 0)).length).isEqualTo(3);
        assertRefused(Created.class, noted, "Created.note");
    }

    /** Has every kind of field that is no data. */
    @JsonIgnoreProperties("listed")
    static final class Busy {
        public List<String> accounts = List.of();
        private final UUID traceId = UUID.randomUUID();
        private long createdAt = 1_800_000_000_000L; // stands for the clock
        private LocalDate day = LocalDate.of(2027, 1, 15);
        private final Object lock = new Object();
        private int hash;
        private @Nullable String text;
        private boolean hasTotal;
        private int lazyTotal;
        private int cachedPosition;
        private @Nullable Set<String> index;
        private @Nullable Pattern pattern;
        private @Nullable Supplier<String> callback;
        private long cents;
        private int listed;
        private transient int attempts;

        @JsonIgnore
        private int ignored;

        public long getAmount() {
            return cents;
        }

        public void setAmount(long amount) {
            cents = amount;
        }

        int total() {
            if (!hasTotal) {
                lazyTotal = accounts.size();
                hasTotal = true;
            }
            return lazyTotal;
        }

        void use(String account) {
            index = new HashSet<>(accounts);
            pattern = Pattern.compile(account);
            cachedPosition = accounts.indexOf(account);
            callback = () -> account + "!";
            listed = attempts = ignored = 7;
        }

        @Override
        @SuppressWarnings("EqualsHashCode") // equals would exempt every field
        public int hashCode() {
            hash = accounts.hashCode();
            return hash;
        }

        @Override
        public String toString() {
            text = "for " + accounts;
            return text;
        }
    }

    @Test
    void cachesAndLocalFieldsAreAccepted() {
        Busy busy = new Busy();
        busy.accounts = List.of("alice", "bob");
        busy.setAmount(500);
        busy.createdAt -= 1000; // as if it was created earlier
        busy.day = busy.day.minusDays(1);
        busy.use("bob");
        assertThat(busy.total() + " " + busy + " " + busy.hashCode()).isNotEmpty();

        assertThat(deliver(Busy.class, busy).getAmount()).isEqualTo(500);
    }

    static final class Retried {
        public String account = "alice";
        private int attempts;

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Retried retried && account.equals(retried.account);
        }

        @Override
        public int hashCode() {
            return account.hashCode();
        }
    }

    @Test
    void fieldThatEqualsIgnoresIsAccepted() {
        Retried retried = new Retried();
        retried.attempts = 2;

        assertThat(deliver(Retried.class, retried)).isEqualTo(retried);
    }
}
