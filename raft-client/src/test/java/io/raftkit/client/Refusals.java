package io.raftkit.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Consistency;
import io.raftkit.error.RaftException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;

/** The failures of requests that no server accepts. */
final class Refusals {
    /**
     * A client tries until its time limit, and reports the failure of its last attempt. If the limit ends during that
     * attempt, the failure says this instead of the server's reason.
     */
    private static final Pattern CUT_SHORT = Pattern.compile("no connection within|has not answered within");

    private static final int MAX_CLIENTS = 10;

    private Refusals() {}

    static CompletableFuture<Bytes> query(RaftClient client) {
        return client.query(Bytes.EMPTY, Consistency.LINEARIZABLE);
    }

    /** The failure of a request of a new client. Asks another one only if the time limit has hidden the reason. */
    static Throwable of(
            ClientOptions options, List<Endpoint> servers, Function<RaftClient, CompletableFuture<?>> request) {
        for (int clients = 1; ; clients++) {
            try (RaftClient client = RaftClient.connect(options, servers)) {
                Throwable failure = assertThatThrownBy(() -> ServedCluster.get(request.apply(client)))
                        .isInstanceOf(RaftException.class)
                        .actual();
                if (clients == MAX_CLIENTS
                        || !CUT_SHORT
                                .matcher(String.valueOf(failure.getMessage()))
                                .find()) {
                    return failure;
                }
            }
        }
    }
}
