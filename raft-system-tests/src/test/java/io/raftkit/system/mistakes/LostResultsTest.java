package io.raftkit.system.mistakes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.Bytes;
import io.raftkit.snapshot.PersistentMap;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.testkit.contract.StateMachineContract;
import io.raftkit.testkit.simulation.HostSimulation;
import io.raftkit.testkit.simulation.Simulation;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.JsonCodec;
import io.raftkit.typed.Protocol;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.ObjectMapper;

/** A result with a {@link PersistentMap} cannot be encoded, and the application's tests say so. */
@Tag("full")
class LostResultsTest {
    private static final Codec<Result> JSON = JsonCodec.of(Result.class);
    private static final String REMEDY = "copy its entries into a List or Map";

    sealed interface Result {}

    record Count(int seats) implements Result {}

    record Seats(PersistentMap<String, String> owners) implements Result {}

    /** Each command and query names the kind of its result. */
    private static final class Hall extends DeclaredStateMachine<String, String, Result, Seats> {
        Hall() {
            super(new Seats(PersistentMap.<String, String>empty().with("a1", "ann")));
        }

        @Override
        public Result apply(ApplyContext context, String command) {
            return query(command);
        }

        @Override
        @SuppressWarnings("NullAway") // as in an application without nullness checks
        public Result query(String query) {
            return query.equals("null") ? null : query.equals("count") ? new Count(1) : state();
        }

        @Override
        public Optional<QueryCapture<Result>> captureQuery(String query) {
            Seats captured = state();
            return query.equals("captured") ? Optional.of(() -> captured) : Optional.empty();
        }
    }

    @ParameterizedTest
    @CsvSource({"map, count", "count, map", "count, captured"})
    void theContractAndTheSimulationFail(String command, String query) {
        assertThatThrownBy(() -> checkContract(JSON, command, query))
                .hasMessageContainingAll("Contract violated", "Seats.owners", REMEDY);
        assertThatThrownBy(() -> simulate(command, query)).hasMessageContainingAll("No Lost Result", REMEDY);
    }

    @Test
    void theSimulationOfHostsFails() {
        HostSimulation hosts = HostSimulation.of(1)
                .groups(2)
                .stateMachine(() -> machine(JSON))
                .commands(random -> Bytes.utf8("map"))
                .queries(random -> Bytes.utf8("count"));

        assertThatThrownBy(hosts::run).hasMessageContainingAll("No Lost Result", REMEDY);
    }

    @Test
    void nullResultsAndRefusalsOfACustomCodecPass() {
        checkContract(JSON, "null", "null");
        simulate("null", "count");
        checkContract(Codec.of(result -> JSON.encode((Count) result), JSON::decode), "map", "map");
    }

    @Test
    void aNodeStillAnswersThatTheResultIsLost() {
        assertThat(machine(JSON).apply(new ApplyContext(1, 1, 1), Bytes.utf8("map")))
                .isEqualTo(Bytes.EMPTY);
    }

    /** With a getter such as {@code isEmpty}, Jackson would write that property instead of the entries. */
    @Test
    void aPlainMapperWritesTheEntriesOfAPersistentMap() throws IOException {
        assertThat(new ObjectMapper().writeValueAsString(new Hall().query("map")))
                .isEqualTo("{\"owners\":[{\"a1\":\"ann\"}]}");
    }

    private static StateMachine machine(Codec<Result> results) {
        return new Protocol<>(Codec.TEXT, Codec.TEXT, results).stateMachine(new Hall());
    }

    private static void simulate(String command, String query) {
        Simulation.of(1)
                .nodes(3)
                .duration(Duration.ofSeconds(5))
                .stateMachine(() -> machine(JSON))
                .commands(random -> Bytes.utf8(command))
                .queries(random -> Bytes.utf8(query))
                .run();
    }

    @SuppressWarnings("JUnitMethodInvoked") // the contract is under test
    private static void checkContract(Codec<Result> results, String command, String query) {
        new StateMachineContract() {
            @Override
            protected StateMachine create() {
                return machine(results);
            }

            @Override
            protected Bytes anyCommand(RandomGenerator random) {
                return Bytes.utf8(command);
            }

            @Override
            protected Bytes anyQuery(RandomGenerator random) {
                return Bytes.utf8(query);
            }

            @Override
            protected int commands() {
                return 3;
            }
        }.aQueryChangesNothing();
    }
}
