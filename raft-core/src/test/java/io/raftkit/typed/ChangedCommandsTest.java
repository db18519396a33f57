package io.raftkit.typed;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.raftkit.RaftNode;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.model.LogEntry;
import io.raftkit.recovery.LogReplay;
import io.raftkit.spi.StateMachine;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Versions of an application whose records differ, at the feature levels without shapes. */
class ChangedCommandsTest extends Deployments {

    sealed interface First {
        record Deposit(long amount, @Nullable String memo) implements First {}
    }

    /** Removes a field, and adds a field and a type. */
    sealed interface Second {
        record Deposit(long amount, @Since(2) long bonus) implements Second {}

        @Since(2)
        record Withdraw(long amount) implements Second {}
    }

    /** Adds a field without the annotation, and still accepts the removed one. */
    sealed interface Careless {
        @JsonIgnoreProperties("memo")
        record Deposit(long amount, @Nullable Long bonus) implements Careless {}
    }

    private static final Version<First> FIRST = new Version<>(First.class, each -> ((First.Deposit) each).amount());
    private static final Version<Second> SECOND = new Version<>(
            Second.class,
            each -> each instanceof Second.Deposit deposit
                    ? deposit.amount() + deposit.bonus()
                    : -((Second.Withdraw) each).amount());
    private static final Version<Careless> CARELESS = new Version<>(Careless.class, each -> {
        Careless.Deposit deposit = (Careless.Deposit) each;
        return deposit.amount() + (deposit.bonus() == null ? 0 : deposit.bonus());
    });

    ChangedCommandsTest() {
        features = Levels.REVISED_RULES;
    }

    private void startAll() {
        startAll(FIRST, 1);
    }

    @Test
    void replicasStayEqualThroughARollingUpgradeASnapshotAndARestart() {
        startAll();
        propose("n1", FIRST, new First.Deposit(100, "unused"));

        restart("n3", SECOND, 2);
        propose("n3", SECOND, new Second.Deposit(5, 0));
        propose("n1", SECOND, new Second.Deposit(5, 0));
        propose("n2", FIRST, new First.Deposit(10, "unused"));
        assertRefused("n3", SECOND, new Second.Deposit(5, 1), "needs application version 2");
        assertRefused("n3", SECOND, new Second.Withdraw(5), "needs application version 2");
        assertRefused("n1", SECOND, new Second.Deposit(5, 1), "bonus");
        assertRefused("n3", FIRST, new First.Deposit(5, "unused"), "memo");
        assertAllHave(120);

        cluster.get(cluster.node("n1").snapshot());
        restart("n1", SECOND, 2);
        restart("n2", SECOND, 2);
        awaitVersion(2);
        propose("n1", SECOND, new Second.Deposit(5, 1));
        cluster.get(cluster.node("n2").snapshot());
        propose("n2", SECOND, new Second.Withdraw(26));
        assertAllHave(100);

        restartAll(SECOND, 2);
        assertAllHave(100);
    }

    @Test
    void refusalUnderAHoldNamesTheConfirmation() {
        features = Levels.SHAPES;
        startAll(SECOND, 1);
        restart("n1", SECOND, 2);
        restart("n2", SECOND, 2);
        settings = builder -> builder.holdVersion(true);
        restart("n3", SECOND, 2);
        cluster.pass(ELECTION_TIMEOUT);

        ids.forEach(id -> assertRefused(id, SECOND, new Second.Withdraw(5), "'raftkit version confirm 2'"));
    }

    @Test
    void nodeCanGoBackToTheOldVersionUntilAllAreUpgraded() {
        startAll();
        restart("n3", SECOND, 2);
        propose("n3", SECOND, new Second.Deposit(5, 0));

        restart("n3", FIRST, 1);

        assertAllHave(5);
    }

    @Test
    void nodeThatCannotReadWhatOthersAppliedStopsAndGoesOnWhenUpgraded() {
        startAll();
        restart("n2", CARELESS, 2);
        restart("n3", CARELESS, 2);
        propose("n3", FIRST, new First.Deposit(100, "still sent"));

        propose("n3", CARELESS, new Careless.Deposit(5, 1L));

        assertStopped(cluster.node("n1"), "bonus");
        assertThat(cluster.node("n1").failure().orElseThrow())
                .hasMessageContainingAll("upgrade this node", "@Since", "lenient mapper");
        restart("n1", CARELESS, 2);
        assertAllHave(106);
    }

    @Test
    void replayStopsAtAFieldThatWasRemovedWithoutANewVersion() {
        startAll();
        propose("n1", FIRST, new First.Deposit(100, "unused"));

        assertStopped(restart("n3", SECOND, 1), "memo");

        restart("n3", SECOND, 2);
        assertAllHave(100);
    }

    @Test
    void replayWithoutANodeReadsCommandsOfEarlierVersionsToo() {
        MemoryLogStore log = new MemoryLogStore();
        RaftNode node = cluster.start(
                "n1",
                builder -> builder.members("n1=n1")
                        .log(log)
                        .stateMachine(FIRST.machine())
                        .applicationVersion(1));
        propose("n1", FIRST, new First.Deposit(100, "unused"));
        List<LogEntry> entries = log.read(0, node.status().lastIndex(), Long.MAX_VALUE);
        StateMachine upgraded = SECOND.machine();

        entries.forEach(new LogReplay(upgraded, 2)::apply);

        assertThat(FIRST.protocol().result(upgraded.query(Bytes.EMPTY))).isEqualTo(100);
        assertThatThrownBy(() -> entries.forEach(new LogReplay(SECOND.machine())::apply))
                .hasMessageContaining("memo");
    }

    @Test
    void entriesBelowLevelTwoAreSkippedAsTheyAlwaysWere() {
        features = Levels.SESSIONS;
        startAll();
        propose("n1", FIRST, new First.Deposit(100, "unused"));

        restart("n2", CARELESS, 2);
        restart("n3", SECOND, 2);

        assertThat(IDS).map(this::balance).containsExactly(100L, 100L, 0L);
        assertRefused("n3", SECOND, new Second.Withdraw(5), "needs application version 2");
    }
}
