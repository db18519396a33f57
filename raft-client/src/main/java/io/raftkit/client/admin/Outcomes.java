package io.raftkit.client.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftkit.model.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The answers of several hosts to the same request. */
record Outcomes(List<NodeId> done, Map<NodeId, Throwable> failed) {
    static final Outcomes NONE = new Outcomes(List.of(), Map.of());

    /** Asks all hosts at once. The future never fails. */
    static CompletableFuture<Outcomes> of(Collection<NodeId> hosts, Function<NodeId, CompletableFuture<?>> request) {
        CompletableFuture<Outcomes> all = completedFuture(NONE);
        for (NodeId host : hosts) {
            CompletableFuture<Outcomes> one = completedFuture(host)
                    .thenCompose(id -> request.apply(id).thenApply(answer -> new Outcomes(List.of(id), Map.of())))
                    .exceptionally(failure -> new Outcomes(List.of(), Map.of(host, failure)));
            all = all.thenCombine(one, Outcomes::plus);
        }
        return all;
    }

    Outcomes plus(Outcomes other) {
        Map<NodeId, Throwable> both = new TreeMap<>(failed);
        both.putAll(other.failed);
        return new Outcomes(
                Stream.concat(done.stream(), other.done.stream()).sorted().toList(), both);
    }

    Optional<FailureCode> refusal() {
        return failed.values().stream()
                .map(FailureCode::of)
                .filter(FailureCode::isRefusal)
                .findFirst();
    }

    /** Throws unless all hosts have succeeded. The message is {@code what}, then each failed host with its reason. */
    void requireAll(String what) {
        if (!failed.isEmpty()) {
            String reasons = failed.entrySet().stream()
                    .map(each -> each.getKey() + " (" + FailureCode.reason(each.getValue()) + ")")
                    .collect(Collectors.joining(", "));
            String rest = (done.isEmpty() ? "" : "; it is done on " + done)
                    + (refusal().isEmpty() ? "; repeat the request" : "");
            throw refusal().orElse(FailureCode.UNAVAILABLE).failure(what + reasons + rest);
        }
    }
}
