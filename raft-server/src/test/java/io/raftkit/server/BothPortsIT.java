package io.raftkit.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftkit.client.access.Role;
import io.raftkit.client.admin.FailureCode;
import io.raftkit.client.admin.Operation;
import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.Frame.Kind;
import io.raftkit.client.protocol.Requests;
import io.raftkit.model.Bytes;
import io.raftkit.server.AdministeredServers.Shape;
import io.raftkit.server.OperationRows.Request;
import io.raftkit.server.OperationRows.Row;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends every operation and its refusals through both ports, as every caller, on a node and on a host. */
@Tag("full")
class BothPortsIT {
    enum Port {
        HTTP,
        CLIENT
    }

    private record Caller(String token, Predicate<Operation> isAllowed) {}

    /** The administrator comes last, so the others find the state in which a change would succeed. */
    private static final List<Caller> CALLERS = Stream.concat(
                    Stream.of(new Caller("", operation -> false)),
                    Stream.of(Role.values()).map(BothPortsIT::caller))
            .toList();

    private static Caller caller(Role role) {
        return new Caller(AdministeredServers.token(role), operation -> switch (role) {
            case MONITOR, READ, WRITE ->
                EnumSet.of(Operation.STATUS, Operation.METRICS, Operation.LIST_GROUPS)
                        .contains(operation);
            case JOIN -> false;
            case ADMINISTER -> true;
        });
    }

    @ParameterizedTest
    @CsvSource({"NODE, HTTP", "NODE, CLIENT", "GROUP, HTTP", "GROUP, CLIENT", "HOST, HTTP", "HOST, CLIENT"})
    void eachRequestHasTheSameOutcomeAtBothPorts(Shape shape, Port port, @TempDir Path directory) throws IOException {
        try (AdministeredServers servers = new AdministeredServers(shape, directory)) {
            servers.start();
            OperationRows rows = new OperationRows(servers);
            int number = 0;
            for (Row row : shape == Shape.HOST ? rows.ofHost() : rows.ofNode()) {
                number++;
                Request request = port == Port.HTTP ? row.http() : row.client();
                if (request != null) {
                    servers.settle();
                    check("row " + number + ", " + row.operation(), row, request);
                }
            }
        }
    }

    private static void check(String name, Row row, Request request) {
        row.preparation().run();
        for (Caller caller : CALLERS) {
            FailureCode expected = caller.isAllowed().test(row.operation()) ? row.refusal() : FailureCode.NOT_ALLOWED;
            Throwable failure = catchThrowable(() -> request.send(caller.token()));
            assertThat(failure == null ? null : FailureCode.given(failure).orElse(FailureCode.FAILED))
                    .as("%s with the token '%s': %s", name, caller.token(), failure)
                    .isEqualTo(expected);
        }
        AdministeredServers.await("the effect of " + name, row.effect());
    }

    @Test
    void everyOperationAndRefusalHasARow(@TempDir Path directory) {
        OperationRows rows = new OperationRows(new AdministeredServers(Shape.HOST, directory));
        List<Row> all =
                Stream.concat(rows.ofNode().stream(), rows.ofHost().stream()).toList();
        // These follow from the caller, the form of a path, the server's setup or a fault, not from a rule.
        EnumSet<FailureCode> others = EnumSet.of(
                FailureCode.NOT_ALLOWED,
                FailureCode.GROUP_NEEDED,
                FailureCode.UNSUPPORTED,
                FailureCode.NO_ADDRESS,
                FailureCode.UNAVAILABLE,
                FailureCode.UNDER_WAY,
                FailureCode.FAILED);

        assertThat(all).map(Row::operation).contains(Operation.values());
        assertThat(all)
                .filteredOn(row -> row.http() == null)
                .map(Row::operation)
                .containsOnly(Operation.CHANGE_MEMBERS);
        assertThat(all)
                .filteredOn(row -> row.client() == null)
                .map(Row::operation)
                .containsOnly(Operation.METRICS);
        assertThat(EnumSet.complementOf(others)).allMatch(code -> all.stream().anyMatch(row -> row.refusal() == code));
    }

    @Test
    void everyOtherKindOfFrameAsksForAnOperation() {
        assertThat(Kind.values())
                .filteredOn(kind -> kind != Kind.PLACE
                        && Requests.operation(Frame.request(kind, Bytes.EMPTY)).isEmpty())
                .containsOnly(
                        Kind.COMMAND,
                        Kind.READ,
                        Kind.EVENTS,
                        Kind.CANCEL,
                        Kind.ATTACH,
                        Kind.DETACH,
                        Kind.ANSWER,
                        Kind.PUBLISHED,
                        Kind.FAILURE,
                        Kind.LEADER,
                        Kind.SERVERS);
    }
}
