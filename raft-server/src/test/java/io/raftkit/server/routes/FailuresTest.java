package io.raftkit.server.routes;

import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.ResultLostException;
import io.raftkit.error.ResultTooLongException;
import io.raftkit.error.StateMachineException;
import io.raftkit.error.UndecidedException;
import io.raftkit.model.Bytes;
import io.raftkit.server.http.HttpResponse;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

class FailuresTest {
    @Test
    void anInvalidCommandIsABadRequest() {
        Throwable invalid = new InvalidRequestException("the amount is negative");

        for (Throwable failure : List.of(invalid, new ExecutionException(invalid))) {
            HttpResponse response =
                    Failures.answered(() -> failedFuture(failure)).join();

            assertThat(response.status()).isEqualTo(400);
            assertThat(response.body().toUtf8()).contains("the amount is negative");
        }
    }

    @Test
    void aWriteWithoutAResultIsReportedAsApplied() {
        for (Throwable failure : List.of(new ResultLostException("lost"), new ResultTooLongException("long", 7))) {
            assertThat(Failures.answered(() -> failedFuture(failure))
                            .join()
                            .body()
                            .toUtf8())
                    .contains("has taken effect");
        }
    }

    @Test
    void anExceptionOfTheApplicationIsNotShownToTheClient() {
        RuntimeException own = new IllegalStateException("password=secret");

        assertThat(List.of(
                        Failures.answered(() -> {
                            throw own;
                        }),
                        Failures.answered(() -> failedFuture(own)),
                        Failures.answered(() -> failedFuture(new AssertionError(own))),
                        Failures.answered(() -> failedFuture(new StateMachineException("at entry 7", own)))))
                .allSatisfy(answer -> {
                    assertThat(answer.join().status()).isEqualTo(500);
                    assertThat(answer.join().body().toUtf8())
                            .contains("see the server's log", "may or may not take effect")
                            .doesNotContain("secret", "IllegalStateException");
                });
    }

    @Test
    void anUndecidedWriteMentionsNoHandleBecauseTheClientHasNone() {
        HttpResponse response = Failures.response(new UndecidedException(
                "the outcome is not known after 1 s: ask for it with the handle of this exception", Bytes.EMPTY));

        assertThat(response.status()).isEqualTo(503);
        assertThat(response.headers()).doesNotContainKey("Retry-After");
        assertThat(response.body().toUtf8())
                .contains("may or may not take effect")
                .doesNotContain("handle");
    }
}
