package io.raftkit.server.routes;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftkit.client.admin.FailureCode;
import io.raftkit.model.Bytes;
import io.raftkit.phrases.Causes;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.setup.ErrorText;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Converts failures of operations to HTTP responses with a {@link FailureCode}, and responses back to failures. */
public final class CodedResponses {
    private CodedResponses() {}

    public static int status(FailureCode code) {
        return switch (code) {
            case UNDER_WAY -> HttpResponse.ACCEPTED;
            case INVALID -> HttpResponse.BAD_REQUEST;
            case NOT_ALLOWED -> HttpResponse.FORBIDDEN;
            case NO_GROUP, NO_MEMBER, GROUP_NEEDED -> HttpResponse.NOT_FOUND;
            case GROUP_EXISTS, MEMBER_EXISTS, NOT_LOST, CONFLICT -> HttpResponse.CONFLICT;
            case NOT_RESTORED -> HttpResponse.UNPROCESSABLE;
            case FAILED -> HttpResponse.FAILED;
            case UNSUPPORTED -> HttpResponse.NOT_IMPLEMENTED;
            case NOT_RUNNING, NO_ADDRESS, UNAVAILABLE -> HttpResponse.UNAVAILABLE;
        };
    }

    public static HttpResponse of(FailureCode code, String line) {
        return HttpResponse.problem(status(code), line).with(FailureCode.HEADER, code.label());
    }

    /** The response to a failed host operation. The failure's message says what was done and how to continue. */
    public static HttpResponse of(Throwable failure) {
        FailureCode code = FailureCode.of(failure);
        return code == FailureCode.FAILED
                ? Failures.response(failure).with(FailureCode.HEADER, code.label())
                : of(code, ErrorText.of(Causes.of(failure)));
    }

    /** The response to a failed change of members or leader, with its {@link FailureCode} in a header. */
    static HttpResponse ofChange(Throwable failure) {
        return FailureCode.given(failure).isPresent()
                ? of(failure)
                : Failures.ofChange(failure)
                        .with(FailureCode.HEADER, FailureCode.of(failure).label());
    }

    /** Calls an operation of a host. If it throws or its future fails, the result is an error response. */
    public static CompletableFuture<HttpResponse> answered(Supplier<CompletableFuture<HttpResponse>> operation) {
        return completedFuture(operation).thenCompose(Supplier::get).exceptionally(CodedResponses::of);
    }

    /**
     * Returns the body of another host's successful response, or throws the failure that the response reports. If the
     * response has no failure code, such as the refusal of a token, the code is derived from the HTTP status.
     */
    public static Bytes bodyOf(HttpResponse answer) {
        if (answer.status() / 100 == 2) {
            return answer.body();
        }
        FailureCode ofStatus = switch (answer.status()) {
            case HttpResponse.UNAUTHORIZED, HttpResponse.FORBIDDEN -> FailureCode.NOT_ALLOWED;
            case HttpResponse.NOT_FOUND -> FailureCode.NO_GROUP;
            case HttpResponse.CONFLICT -> FailureCode.CONFLICT;
            default -> answer.status() / 100 == 4 ? FailureCode.INVALID : FailureCode.UNAVAILABLE;
        };
        throw FailureCode.parse(answer.headers().getOrDefault(FailureCode.HEADER, ""))
                .orElse(ofStatus)
                .failure(answer.body().toUtf8().strip());
    }
}
