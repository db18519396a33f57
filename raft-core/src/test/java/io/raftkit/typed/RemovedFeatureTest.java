package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.raftkit.model.Levels;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Version 1 has a waiting list: a command, and a field of its declared state. */
class RemovedFeatureTest extends Deployments {
    sealed interface WithList {
        record Buy() implements WithList {}

        record Wait(List<String> names) implements WithList {}
    }

    sealed interface WithoutList {
        record Buy() implements WithoutList {}
    }

    sealed interface Renamed {
        record Purchase() implements Renamed {}

        record Wait(List<String> names) implements Renamed {}
    }

    record Full(long sold, List<String> waiting) {}

    @JsonIgnoreProperties("waiting")
    record Reduced(long sold) {}

    private static final Version<WithList> WITH_LIST = new Version<>(WithList.class, any -> 0);
    private static final Version<WithoutList> WITHOUT_LIST = new Version<>(WithoutList.class, any -> 0);
    private static final Version<Renamed> RENAMED = new Version<>(Renamed.class, any -> 0);

    private static final class ShopWithList<C> extends DeclaredStateMachine<C, String, Long, Full> {
        ShopWithList() {
            super(new Full(0, List.of()));
        }

        @Override
        public Long apply(ApplyContext context, C command) {
            setState(
                    command instanceof WithList.Wait wait
                            ? new Full(state().sold(), wait.names())
                            : new Full(state().sold() + 1, state().waiting()));
            return state().sold();
        }

        @Override
        public Long query(String any) {
            return state().sold();
        }
    }

    private static final class ShopWithoutList<C> extends DeclaredStateMachine<C, String, Long, Reduced> {
        ShopWithoutList() {
            super(new Reduced(0));
        }

        @Override
        public Long apply(ApplyContext context, C command) {
            setState(new Reduced(state().sold() + 1));
            return state().sold();
        }

        @Override
        public Long query(String any) {
            return state().sold();
        }
    }

    @Override
    <C> StateMachine machine(String id, Version<C> version) {
        return version.equals(WITHOUT_LIST)
                ? version.protocol().stateMachine(new ShopWithoutList<C>())
                : version.protocol().stateMachine(new ShopWithList<C>());
    }

    /** Without a checkpoint, the last node needs a stored snapshot, because the upgraded ones take none. */
    @ParameterizedTest
    @ValueSource(ints = {15, 0})
    void removingTheCommandAndItsFieldStopsNoNode(int checkpointSeconds) {
        settings = builder -> builder.checkpointTimeout(Duration.ofSeconds(checkpointSeconds));
        startAll(WITH_LIST, 1);
        propose("n1", WITH_LIST, new WithList.Wait(List.of("ann")));
        propose("n1", WITH_LIST, new WithList.Wait(List.of()));
        propose("n1", WITH_LIST, new WithList.Buy());

        roll(WITHOUT_LIST, 2);

        awaitVersion(2);
        assertAllHave(1);
    }

    @Test
    void removedCommandFromBeforeTheFirstSchemasStopsNoNode() {
        settings = builder -> builder.checkpointTimeout(Duration.ZERO);
        features = Levels.SHAPES - 1;
        startAll(WITH_LIST, 1);
        propose("n1", WITH_LIST, new WithList.Wait(List.of()));
        propose("n1", WITH_LIST, new WithList.Buy());
        features = Levels.NEWEST;
        roll(WITH_LIST, 1);

        roll(WITHOUT_LIST, 2);

        awaitVersion(2);
        assertAllHave(1);
    }

    @Test
    void nodesThatAllStopAtARemovedCommandAdviseASnapshotThatAllowsTheUpgrade() {
        settings = builder -> builder.checkpointTimeout(Duration.ZERO);
        startAll(WITH_LIST, 1);
        propose("n1", WITH_LIST, new WithList.Wait(List.of()));
        propose("n1", WITH_LIST, new WithList.Buy());

        restartAll(WITHOUT_LIST, 2);
        for (String id : ids) {
            cluster.await(() -> cluster.node(id).failure().isPresent());
            assertThat(cluster.node(id).failure().orElseThrow())
                    .hasMessageContainingAll("a version that still reads it", "take a snapshot");
        }

        restartAll(WITH_LIST, 1);
        ids.forEach(id -> cluster.get(cluster.node(id).snapshot()));
        restartAll(WITHOUT_LIST, 2);

        awaitVersion(2);
        assertAllHave(1);
    }

    @Test
    void aCommandThatOneNodeHasRenamedStillWorksUnderItsOldName() {
        startAll(WITH_LIST, 1);
        propose("n2", WITH_LIST, new WithList.Buy());

        restart("n1", RENAMED, 2);
        assertThat(propose("n2", WITH_LIST, new WithList.Buy())).isEqualTo(2);

        cluster.stop("n1");
        cluster.awaitLeaderOtherThan("n1");
        assertThat(propose("n2", WITH_LIST, new WithList.Buy())).isEqualTo(3);
    }
}
