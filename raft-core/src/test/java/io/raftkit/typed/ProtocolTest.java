package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A bank whose commands are records. */
class ProtocolTest {
    private static final Codec<String> REFUSING = Codec.of(Bytes::utf8, bytes -> {
        throw new NumberFormatException();
    });

    sealed interface Command {
        record Deposit(String account, long amount) implements Command {}

        record Withdraw(String account, long amount) implements Command {}
    }

    private static final Protocol<Command, String, Long> BANK =
            new Protocol<>(JsonCodec.of(Command.class), Codec.TEXT, JsonCodec.of(Long.class));

    private static final class Bank implements TypedStateMachine<Command, String, Long> {
        private final TreeMap<String, Long> balances = new TreeMap<>();

        @Override
        public Long apply(ApplyContext context, Command command) {
            if (command instanceof Command.Deposit deposit) {
                return balances.merge(deposit.account(), deposit.amount(), Long::sum);
            }
            Command.Withdraw withdraw = (Command.Withdraw) command;
            return balances.merge(withdraw.account(), -withdraw.amount(), Long::sum);
        }

        @Override
        public Long query(String account) {
            return balances.getOrDefault(account, 0L);
        }

        @Override
        public Capture capture() {
            return target -> {};
        }

        @Override
        public void restore(InputStream source) throws IOException {
            source.readAllBytes();
        }
    }

    private final VirtualCluster cluster = new VirtualCluster();
    private final RaftNode node =
            cluster.start("n1", builder -> builder.members("n1=n1").stateMachine(BANK.stateMachine(new Bank())));

    @AfterEach
    void close() {
        cluster.close();
    }

    private <T> T get(CompletableFuture<T> answer) {
        cluster.pass(Duration.ofSeconds(10));
        return answer.join();
    }

    @Test
    void commandsQueriesAndResultsAreValues() {
        TypedClient<Command, String, Long> client = get(BANK.connect(node));

        assertThat(get(client.propose(new Command.Deposit("alice", 5)))).isEqualTo(5);
        assertThat(get(client.propose(new Command.Withdraw("alice", 2)))).isEqualTo(3);
        assertThat(get(client.query("alice"))).isEqualTo(3);
        assertThat(get(client.query("bob"))).isZero();
        client.close();
    }

    @Test
    void commandThatCannotBeReadIsRefusedAndTheNodeGoesOn() {
        cluster.pass(Duration.ofSeconds(10));
        CompletableFuture<Bytes> answer = node.propose(Bytes.utf8("{\"type\":\"Rob\"}"));

        assertThatThrownBy(() -> get(answer))
                .cause()
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageStartingWith("the command cannot be read: not a Command");
        assertThat(get(get(BANK.connect(node)).query("alice"))).isZero();
    }

    @Test
    void sealedInterfacesAreWrittenWithTheNameOfTheRecord() {
        assertThat(BANK.commands().encode(new Command.Deposit("alice", 5)).toUtf8())
                .isEqualTo("{\"type\":\"Deposit\",\"account\":\"alice\",\"amount\":5}");
    }

    @Test
    void resultThatCannotBeDecodedSaysThatTheCommandWasApplied() {
        var client = get(new Protocol<>(BANK.commands(), Codec.TEXT, BANK.commands()).connect(node));

        assertThatThrownBy(() -> get(client.propose(new Command.Deposit("alice", 5))))
                .cause()
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("the command was applied", "not a Command");
        assertThatThrownBy(() -> get(client.query("alice"))).hasMessageNotContaining("applied");
    }

    @Test
    void entriesBeforeAnUnknownEventAreDeliveredAndNoneIsSkipped() {
        RaftNode publisher = cluster.start(
                "n2",
                builder -> builder.members("n2=n2").stateMachine(new Text() {
                    @Override
                    public Bytes apply(ApplyContext context, Bytes command) {
                        command.toUtf8().lines().map(Bytes::utf8).forEach(context::publish);
                        return command;
                    }

                    @Override
                    public Bytes query(Bytes query) {
                        return Answers.done(Bytes.utf8("0"));
                    }
                }));
        cluster.pass(Duration.ofSeconds(10));
        long start = publisher.status().lastIndex();
        var client = BANK.client(publisher);
        List<Object> seen = new ArrayList<>();
        var following = client.follow("alice", seen::add, BANK.results(), seen::add);
        cluster.await(() -> !seen.isEmpty());
        List.of("1", "2\n3", "4\nunknown", "5").forEach(events -> cluster.get(publisher.propose(Bytes.utf8(events))));

        assertThatThrownBy(() -> get(following)).hasMessageContaining("an event cannot be decoded. Upgrade");
        assertThat(seen).containsExactly(0L, 1L, 2L, 3L, 4L);

        var readable = get(client.events(start, BANK.results()));

        assertThat(readable.value()).containsExactly(1L, 2L, 3L);
        assertThat(readable.index()).isEqualTo(start + 2);
        assertThatThrownBy(() -> get(client.events(readable.index(), BANK.results())))
                .cause()
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("entry " + (start + 3), "Upgrade this client");
        assertThatThrownBy(() -> get(client.events(start, REFUSING))).hasCauseInstanceOf(NumberFormatException.class);
    }

    @Test
    void exceptionOfTheResultCodecKeepsItsClass() {
        var client = get(new Protocol<>(BANK.commands(), Codec.TEXT, REFUSING).connect(node));

        assertThatThrownBy(() -> get(client.propose(new Command.Deposit("alice", 5))))
                .hasCauseInstanceOf(NumberFormatException.class);
    }
}
