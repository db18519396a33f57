package io.raftkit.machines;

import io.raftkit.model.Published;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/** The next events of one state machine. Asks again if it gets only events of other state machines. */
public final class NextEvents extends CompletableFuture<List<Published>> {
    private final Address address;
    private final LongFunction<CompletableFuture<List<Published>>> all;
    private volatile CompletableFuture<List<Published>> request = this;

    private NextEvents(Address address, LongFunction<CompletableFuture<List<Published>>> all) {
        this.address = address;
        this.all = all;
        var unused = whenComplete((result, failure) -> request.cancel(false));
    }

    /**
     * Waits for the events of the state machine at {@code address} after {@code index}.
     *
     * @param all asks for the events of all state machines after an index
     */
    public static CompletableFuture<List<Published>> after(
            long index, Address address, LongFunction<CompletableFuture<List<Published>>> all) {
        NextEvents next = new NextEvents(address, all);
        next.follow(index);
        return next;
    }

    private void follow(long index) {
        CompletableFuture<List<Published>> sent = all.apply(index);
        request = sent;
        if (isDone()) {
            sent.cancel(false);
        }
        var unused = sent.whenComplete((published, failure) -> {
            if (failure != null) {
                completeExceptionally(failure);
                return;
            }
            List<Published> own = published.stream()
                    .map(this::own)
                    .filter(each -> !each.events().isEmpty())
                    .toList();
            if (own.isEmpty()) {
                follow(published.get(published.size() - 1).index());
            } else {
                complete(own);
            }
        });
    }

    private Published own(Published published) {
        return new Published(
                published.index(),
                published.events().stream()
                        .filter(event -> Objects.equals(Address.in(event), address))
                        .map(address::contentOf)
                        .toList());
    }
}
