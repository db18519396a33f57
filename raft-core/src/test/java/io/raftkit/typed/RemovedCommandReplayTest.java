package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine.Commit;
import io.raftkit.spi.StateMachine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** States on disk are lost after version 2 has become active, and the log holds a command that only version 1 has. */
class RemovedCommandReplayTest extends Deployments {
    sealed interface WithGift {
        record Deposit(long cents) implements WithGift {}

        record Gift() implements WithGift {}
    }

    sealed interface WithoutGift {
        record Deposit(long cents) implements WithoutGift {}
    }

    private static final Version<WithGift> WITH_GIFT =
            new Version<>(WithGift.class, command -> command instanceof WithGift.Deposit paid ? paid.cents() : 7);
    private static final Version<WithoutGift> WITHOUT_GIFT =
            new Version<>(WithoutGift.class, command -> ((WithoutGift.Deposit) command).cents());

    private record Stored(Bytes position, long balance) {}

    private final Map<String, Stored> disks = new HashMap<>();
    private boolean hasSchemas = true;

    private final class LedgerOnDisk<C> extends Ledger<C> implements DurableTypedStateMachine<C, String, Long> {
        private final String id;

        LedgerOnDisk(String id, Version<C> version) {
            super(version.amount());
            this.id = id;
            balance = stored().balance();
        }

        private Stored stored() {
            return disks.getOrDefault(id, new Stored(Bytes.EMPTY, 0));
        }

        @Override
        public Bytes position() {
            return stored().position();
        }

        @Override
        public Commit commit(Bytes position) {
            Stored next = new Stored(position, balance);
            return () -> disks.put(id, next);
        }
    }

    @Override
    <C> StateMachine machine(String id, Version<C> version) {
        Protocol<C, String, Long> described = version.protocol();
        Protocol<C, String, Long> protocol =
                hasSchemas ? described : Ledger.protocol(Codec.of(described::command, described.commands()::decode));
        return protocol.durableStateMachine(new LedgerOnDisk<>(id, version));
    }

    private void loseStatesAfterTheUpgrade() {
        startAll(WITH_GIFT, 1);
        propose("n1", WITH_GIFT, new WithGift.Deposit(100));
        ids.forEach(id -> cluster.get(cluster.node(id).snapshot()));
        propose("n1", WITH_GIFT, new WithGift.Gift());
        roll(WITHOUT_GIFT, 2);
        awaitVersion(2);
        propose("n1", WITHOUT_GIFT, new WithoutGift.Deposit(1000));
        loseStates(WITHOUT_GIFT, 2);

        for (String id : ids) {
            cluster.await(() -> cluster.node(id).failure().isPresent());
            assertThat(cluster.node(id).failure().orElseThrow())
                    .hasMessageContainingAll("Gift", "to this build again", "applicationVersion 3", "take a snapshot")
                    .hasMessageNotContainingAny("previous version", "a version that still reads it");
        }
    }

    private void loseStates(Version<?> version, int declared) {
        ids.forEach(cluster::stop);
        disks.clear();
        ids.forEach(id -> start(id, version, declared));
    }

    private void followAdvice() {
        restartAll(WITH_GIFT, 3);
        assertAllHave(1107);
        ids.forEach(id -> cluster.get(cluster.node(id).snapshot()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyMemberGetsItsStateBackAndCanRemoveTheCommandAgain(boolean withSchemas) {
        ids = List.of("n1");
        hasSchemas = withSchemas;
        loseStatesAfterTheUpgrade();

        followAdvice();

        loseStates(WITHOUT_GIFT, 4);
        awaitVersion(4);
        assertAllHave(1107);
    }

    @Test
    void membersWithoutALaterSnapshotGetTheirStateBack() {
        loseStatesAfterTheUpgrade();

        followAdvice();
    }

    @Test
    void heldVersionLetsTheOnlyMemberReturnToItsBuild() {
        ids = List.of("n1");
        loseStatesAfterTheUpgrade();

        settings = builder -> builder.holdVersion(true);
        followAdvice();

        settings = builder -> builder;
        loseStates(WITHOUT_GIFT, 2);
        cluster.get(cluster.node("n1").whenReady());
        assertAllHave(1107);
    }
}
