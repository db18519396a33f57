package io.raftkit.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Risk;
import io.raftkit.spi.StateRows;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members whose results differ compare the rows of their states. */
class ComparedFamiliesTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final Bytes KEY = Bytes.utf8("alice");

    private final VirtualCluster cluster = new VirtualCluster();
    private final List<Bank> banks = new ArrayList<>();
    private final Path directory;

    ComparedFamiliesTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private static final class Bank extends RocksDbStateMachine {
        long deposit = 50;
        String wording = "";

        Bank(Path directory) {
            super(RocksDbState.open(directory));
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            long balance = Long.parseLong(query(command).toUtf8()) + deposit;
            state().family("balances").put(KEY, Bytes.utf8("" + balance));
            return Bytes.utf8(wording + balance);
        }

        @Override
        public Bytes query(Bytes query) {
            return state().family("balances").get(KEY).orElse(Bytes.utf8("0"));
        }
    }

    @AfterEach
    void close() {
        cluster.close();
        banks.forEach(Bank::close);
    }

    /** Returns the bank of n3. */
    private Bank start() {
        for (String id : IDS) {
            banks.add(new Bank(directory.resolve(id)));
            cluster.start(
                    id,
                    node -> node.members(
                                    IDS.stream().map(VirtualCluster::endpoint).toList())
                            .stateMachine(banks.getLast()));
        }
        cluster.pass(Duration.ofSeconds(5));
        return banks.getLast();
    }

    private void deposit() {
        cluster.get(cluster.leader().propose(Bytes.EMPTY));
        cluster.pass(Duration.ofSeconds(15));
    }

    private void assertAllServe(String balance) {
        for (String id : IDS) {
            assertThat(cluster.node(id).health().reason()).isEmpty();
            assertThat(cluster.node(id).risks()).noneMatch(risk -> risk.kind() == Risk.Kind.REPLICAS_DIFFER);
            assertThat(cluster.text(cluster.node(id).query(Bytes.EMPTY))).isEqualTo(balance);
        }
    }

    @Test
    void aWrongBalanceIsOutvotedAnswersNoLinearizableReadAndIsRebuilt() {
        Bank bank = start();
        bank.deposit = 60;
        deposit();

        RaftNode wrong = cluster.node("n3");
        assertThat(wrong.health().reason()).contains("n3 differs from n1 and n2", "is outvoted");
        assertThatThrownBy(() -> cluster.get(wrong.query(Bytes.EMPTY))).hasMessageContaining("read at another server");

        bank.deposit = 50;
        cluster.get(wrong.rebuildState());
        deposit();
        assertAllServe("100");
    }

    @Test
    void equalRowsWithRewordedResultsRaiseNoAlarm() {
        start().wording = "the balance is ";
        deposit();
        deposit();

        assertAllServe("100");
    }

    @Test
    void frozenRowsHaveAllFamiliesOfTheCommitAndNoLaterChange() throws IOException {
        try (RocksDbState state = RocksDbState.open(directory)) {
            state.family("stored").put(KEY, Bytes.utf8("1"));
            state.commit(Bytes.utf8("first")).finish();
            state.family("committing").put(KEY, Bytes.utf8("2"));
            var commit = state.commit(Bytes.utf8("second"));
            List<String> values = new ArrayList<>();
            try (StateRows.Frozen frozen = state.freezeRows()) {
                commit.finish();
                state.family("stored").delete(KEY);
                state.family("later").put(KEY, Bytes.utf8("3"));
                state.commit(Bytes.utf8("third")).finish();
                frozen.list((_, value) -> values.add(value.toUtf8()));
            }
            assertThat(values).containsExactlyInAnyOrder("1", "2");
        }
    }
}
