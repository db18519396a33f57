package io.raftkit.coordination;

import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.error.EventsDroppedException;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.Published;
import io.raftkit.phrases.Causes;
import io.raftkit.spi.SessionLink;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stands between a {@link Coordination} and its node in virtual time. It counts reads of whole maps and requests for
 * events, and delays or fails their answers as the network of a client would.
 */
final class Tap implements RaftAccess {
    private final RaftAccess node;

    /** Runs the delivery of a map's content. */
    Consumer<Runnable> mapDelivery = Runnable::run;

    /** Runs the delivery of events. */
    Consumer<Runnable> eventDelivery = Runnable::run;

    /** Returns the failure of the next read of a map, or null if it shall succeed. */
    Supplier<@Nullable RuntimeException> mapFailure = () -> null;

    int mapReads;
    int openEventRequests;
    long eventBytes;

    /** The number of requests for events that have failed because the node has dropped the events. */
    int gaps;

    Tap(RaftAccess node) {
        this.node = node;
    }

    @Override
    public CompletableFuture<Applied> read(Bytes query, Consistency consistency) {
        if (query.at(0) != Messages.QUERY_MAP) {
            return node.read(query, consistency);
        }
        mapReads++;
        RuntimeException failure = mapFailure.get();
        return failure == null
                ? deliver(node.read(query, consistency), mapDelivery)
                : CompletableFuture.failedFuture(failure);
    }

    @Override
    public CompletableFuture<List<Published>> events(long index) {
        return events(index, List.of());
    }

    @Override
    public CompletableFuture<List<Published>> events(long index, List<Bytes> prefixes) {
        openEventRequests++;
        return deliver(node.events(index, prefixes), task -> eventDelivery.accept(task), (published, failure) -> {
            openEventRequests--;
            if (failure == null) {
                published.forEach(each -> each.events().forEach(event -> eventBytes += event.length()));
            } else if (Causes.of(failure) instanceof EventsDroppedException) {
                gaps++;
            }
        });
    }

    private static <T> CompletableFuture<T> deliver(CompletableFuture<T> request, Consumer<Runnable> delivery) {
        return deliver(request, delivery, (result, failure) -> {});
    }

    private static <T> CompletableFuture<T> deliver(
            CompletableFuture<T> request, Consumer<Runnable> delivery, BiConsumer<T, @Nullable Throwable> count) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        var _ = request.whenComplete((result, failure) -> delivery.accept(() -> {
            count.accept(result, failure);
            if (failure == null) {
                answer.complete(result);
            } else {
                answer.completeExceptionally(failure);
            }
        }));
        var _ = answer.whenComplete((result, failure) -> request.cancel(false));
        return answer;
    }

    @Override
    public SessionLink sessions() {
        return node.sessions();
    }
}
