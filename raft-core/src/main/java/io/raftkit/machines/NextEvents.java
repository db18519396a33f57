package io.raftkit.machines;

import io.raftkit.model.Bytes;
import io.raftkit.model.Published;
import io.raftkit.spi.RequestFuture;
import io.raftkit.spi.SessionLink;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The next events of one state machine. If it gets only events of other state machines, it asks again; with prefixes,
 * it returns the index that it has reached instead.
 */
public final class NextEvents extends RequestFuture<List<Published>> {
    /** Returns the content of an event, or null if it is of another state machine. */
    private final Function<Bytes, @Nullable Bytes> select;

    private final EventFilter filter;
    private final SessionLink link;
    private volatile CompletableFuture<List<Published>> request = this;

    private NextEvents(Function<Bytes, @Nullable Bytes> select, List<Bytes> prefixes, SessionLink link) {
        super(link::isOwnThread);
        this.select = select;
        this.filter = EventFilter.of(prefixes);
        this.link = link;
        var _ = whenComplete((result, failure) -> request.cancel(false));
    }

    /** Waits for the events of the state machine at {@code address} after {@code index}. */
    public static CompletableFuture<List<Published>> after(
            long index, List<Bytes> prefixes, MachinePrefix address, SessionLink link) {
        NextEvents next = new NextEvents(event -> Events.at(address, event), prefixes, link);
        next.follow(index);
        return next;
    }

    /** Waits for the events of the first or only state machine after {@code index}. */
    public static CompletableFuture<List<Published>> after(long index, List<Bytes> prefixes, SessionLink link) {
        NextEvents next = new NextEvents(Events::withoutName, prefixes, link);
        next.follow(index);
        return next;
    }

    private void follow(long index) {
        CompletableFuture<List<Published>> sent = link.eventsOfAll(index, filter.prefixes());
        request = sent;
        if (isDone()) {
            sent.cancel(false);
        }
        var _ = sent.whenComplete((published, failure) -> {
            if (failure != null) {
                completeExceptionally(failure);
                return;
            }
            long last = published.getLast().index();
            List<Published> own = published.stream()
                    .map(this::own)
                    .filter(each -> !each.events().isEmpty() || (each.index() == last && !filter.isAll()))
                    .toList();
            if (own.isEmpty()) {
                follow(last);
            } else {
                complete(own);
            }
        });
    }

    private Published own(Published published) {
        List<Bytes> own = new ArrayList<>(published.events().size());
        for (Bytes event : published.events()) {
            Bytes content = select.apply(event);
            if (content != null) {
                own.add(content);
            }
        }
        return new Published(published.index(), own);
    }
}
