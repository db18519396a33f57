package io.raftkit.typed;

import static io.raftkit.fixtures.VirtualCluster.ELECTION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.Version;
import io.raftkit.RaftNode;
import io.raftkit.model.Risk;
import io.raftkit.runtime.version.Declarations;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A version comes into force only after it has applied the log, and if it is held, after its confirmation. */
class WayBackTest extends Deployments {
    record Deposit(long amount) {}

    record Tipped(long amount, @Nullable Long tip) {}

    private static final Version<Deposit> OLD = new Version<>(Deposit.class, Deposit::amount);
    private static final Version<Tipped> NEW = new Version<>(Tipped.class, Tipped::amount);

    /** Its codec cannot describe itself. */
    private static final Version<String> TEXT = new Version<>(Ledger.protocol(Codec.TEXT), Long::parseLong);

    private void hold(Version<?> first) {
        settings = builder -> builder.holdVersion(true);
        startAll(first, 1);
        cluster.pass(ELECTION_TIMEOUT);
    }

    private void confirm(int version) {
        cluster.get(cluster.node("n2").confirmVersion(version));
    }

    private int inForce() {
        return cluster.node("n2").status().configuration().levels().application();
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "3, 2", "1, 3", "3, 3"})
    void versionThatFailsInItsReplayDoesNotComeIntoForce(int members, int level) {
        ids = IDS.subList(0, members);
        features = level;
        settings = builder -> builder.checkpointTimeout(Duration.ZERO);
        startAll(TEXT, 1);
        propose("n1", TEXT, "1000");

        restartAll(new Version<>(TEXT.protocol(), Byte::parseByte), 2);

        assertThat(ids).anyMatch(id -> cluster.node(id).failure().isPresent());
        restartAll(TEXT, 1);
        assertAllHave(1000);
    }

    @Test
    void standaloneNodeWithACheckpointAppliesNoOldCommand() {
        ids = List.of("n1");
        startAll(TEXT, 1);
        propose("n1", TEXT, "1000");

        restartAll(new Version<>(TEXT.protocol(), Byte::parseByte), 2);

        awaitVersion(2);
        assertAllHave(1000);
    }

    @Test
    void loneNodeHasItsNewVersionInForceWhenItIsReady() {
        ids = List.of("n1");
        startAll(OLD, 1);
        propose("n1", OLD, new Deposit(5));
        cluster.stop("n1");

        RaftNode node = start("n1", NEW, 2);
        cluster.await(() -> node.health().isReady());

        cluster.get(node.propose(NEW.protocol().commands().encode(new Tipped(1, 1L))));
        assertThat(node.status().configuration().levels().application()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void heldVersionCanBeRolledBackUntilItIsConfirmed(int declared) {
        hold(OLD);
        roll(NEW, declared);
        propose("n1", NEW, new Tipped(5, null));
        assertRefused("n1", NEW, new Tipped(5, 1L), "tip", "confirmed");
        assertThat(cluster.node("n1").risks())
                .anyMatch(risk -> risk.description().contains("holdVersion"));
        ids.forEach(id -> cluster.get(cluster.node(id).snapshot()));
        restartAll(NEW, declared);
        assertThat(cluster.node("n1").declaredVersion()).isEqualTo(1);
        roll(OLD, 1);
        roll(NEW, declared);

        confirm(declared);

        assertThat(inForce()).isEqualTo(declared);
        confirm(declared);
        propose("n2", NEW, new Tipped(5, 1L));
        assertAllHave(10);
        assertThat(cluster.node("n1").risks()).noneMatch(risk -> risk.kind() == Risk.Kind.VERSION_HELD);
    }

    @Test
    void earlyConfirmationIsRefusedAndHasNoEffectLater() {
        hold(TEXT);
        restart("n1", TEXT, 2);

        assertThatThrownBy(() -> confirm(2)).hasMessageContaining("[n2, n3] have not declared");

        settings = builder -> builder;
        restart("n2", TEXT, 2);
        restart("n3", TEXT, 2);
        assertThat(inForce()).isEqualTo(1);
        confirm(2);
        assertThat(inForce()).isEqualTo(2);
    }

    @Test
    void confirmationDoesNotReportSuccessWhileAMemberIsDown() {
        hold(TEXT);
        roll(TEXT, 2);
        cluster.stop("n3");
        cluster.pass(ELECTION_TIMEOUT);

        assertThatThrownBy(() -> confirm(2)).hasMessageContaining("begins once all members run");

        start("n3", TEXT, 2);
        awaitVersion(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void removingTheSettingEndsTheHold(int level) {
        features = level;
        hold(OLD);
        roll(NEW, 2);
        assertThat(inForce()).isEqualTo(1);

        settings = builder -> builder;
        roll(NEW, 2);

        assertThat(inForce()).isEqualTo(2);
    }

    @Test
    void clientCannotConfirmThroughASession() {
        hold(OLD);

        assertThatThrownBy(() -> cluster.get(cluster.node("n1")
                        .sessions()
                        .applyRequest(Declarations.confirming(2).encode())))
                .hasMessageContaining("only members");
    }
}
