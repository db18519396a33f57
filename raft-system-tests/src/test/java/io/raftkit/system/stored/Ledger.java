package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftAccess;
import io.raftkit.model.Bytes;
import io.raftkit.model.TimedCommand;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.snapshot.PersistentMap;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.JsonCodec;
import io.raftkit.typed.Protocol;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;

/** A declared state with each kind of JSON value, and a numbered series of commands for it. */
final class Ledger extends DeclaredStateMachine<Ledger.Add, String, String, Ledger.State> {
    static final Protocol<Add, String, String> PROTOCOL =
            new Protocol<>(JsonCodec.of(Add.class), Codec.TEXT, Codec.TEXT);
    static final State EMPTY = new State(new UUID(0, 0), PersistentMap.empty());

    record Add(String key, int amount) {}

    sealed interface Payment {}

    record Cash(BigDecimal sum, Optional<Duration> delay) implements Payment {}

    record Card(Bytes number) implements Payment {}

    record Place(int row, DayOfWeek day) {}

    record Account(Instant at, Set<String> tags, Map<Place, LocalDate> due, List<Payment> paid, double share) {}

    /** The chain depends on all commands, so a lost or repeated one shows. */
    record State(UUID chain, PersistentMap<String, Account> accounts) {}

    private final transient String error;

    /** With an {@code error} that is not empty, this replica diverges. */
    Ledger(String error) {
        super(EMPTY);
        this.error = error;
    }

    static StateMachine machine() {
        return PROTOCOL.stateMachine(new Ledger(""));
    }

    static RaftServerBuilder server(Path directory) {
        return Nodes.server(directory).applicationName("ledger").stateMachine(machine());
    }

    static Add command(int number) {
        return new Add("key-" + number % 50, number);
    }

    static Ledger after(int commands) {
        return after(commands, "");
    }

    static Ledger after(int commands, String error) {
        Ledger ledger = new Ledger(error);
        IntStream.range(0, commands).forEach(number -> ledger.add(command(number)));
        return ledger;
    }

    static void send(RaftAccess access, int from, int to) {
        try (var client = PROTOCOL.client(access)) {
            IntStream.range(from, to)
                    .forEach(number -> client.propose(command(number)).join());
        }
    }

    /** Asserts that so many commands of the series were applied, and that the next one is. */
    static void assertApplied(RaftAccess access, int commands) {
        Ledger expected = after(commands);
        try (var client = PROTOCOL.client(access)) {
            assertThat(client.query("").join()).isEqualTo(expected.query(""));
            assertThat(client.propose(command(commands)).join()).isEqualTo(expected.add(command(commands)));
        }
    }

    static void assertServes(RaftServerBuilder builder, int commands) {
        try (RaftServer server = builder.start()) {
            assertApplied(Nodes.serving(server.node()), commands);
        }
    }

    private static Account account(int number) {
        return new Account(
                Instant.ofEpochSecond(number, 7),
                new LinkedHashSet<>(List.of("z", "ä", "\ud83d\ude00")),
                Map.of(new Place(number, DayOfWeek.MONDAY), LocalDate.ofEpochDay(number)),
                List.of(
                        new Cash(new BigDecimal("1.50"), Optional.of(Duration.ofHours(number))),
                        new Cash(BigDecimal.TEN, Optional.empty()),
                        new Card(Bytes.utf8("n" + number))),
                number / 8.0);
    }

    private String add(Add add) {
        UUID chain = UUID.nameUUIDFromBytes(
                Bytes.utf8(state().chain() + add.key() + add.amount() + error).toByteArray());
        setState(new State(chain, state().accounts().with(add.key(), account(add.amount()))));
        return chain.toString();
    }

    @Override
    public String apply(ApplyContext context, Add add) {
        return add(add);
    }

    /** The chain, and for each account its number and whether all its fields have their values. */
    @Override
    public String query(String all) {
        Map<String, String> accounts = new TreeMap<>();
        for (var pair : state().accounts()) {
            int number = (int) pair.getValue().at().getEpochSecond();
            accounts.put(pair.getKey(), number + " " + pair.getValue().equals(account(number)));
        }
        return state().chain() + " " + accounts;
    }

    /** Never due; a sample for upgrade tests records it. */
    @Override
    public Optional<TimedCommand<Add>> nextTimer() {
        return Optional.of(
                new TimedCommand<>(Instant.parse("2200-01-01T00:00:00Z").toEpochMilli(), command(0)));
    }
}
