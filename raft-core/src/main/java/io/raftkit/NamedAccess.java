package io.raftkit;

import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.Published;
import io.raftkit.spi.SessionLink;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Access to one of several {@link StateMachines}. A {@link Session} puts the address on its commands itself. */
final class NamedAccess implements RaftAccess {
    private final RaftAccess all;
    private final Address address;

    NamedAccess(RaftAccess all, Address address) {
        this.all = all;
        this.address = address;
    }

    Address address() {
        return address;
    }

    @Override
    public CompletableFuture<Applied> read(Bytes query, Consistency consistency) {
        return all.read(address.on(query), consistency);
    }

    @Override
    public CompletableFuture<List<Published>> events(long index) {
        Next next = new Next();
        next.follow(index);
        return next;
    }

    /** The next events of this state machine. Asks again if it gets only events of other state machines. */
    private final class Next extends CompletableFuture<List<Published>> {
        private volatile CompletableFuture<List<Published>> request = this;

        Next() {
            var unused = whenComplete((result, failure) -> request.cancel(false));
        }

        void follow(long index) {
            CompletableFuture<List<Published>> sent = all.events(index);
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
                        .map(NamedAccess.this::own)
                        .filter(each -> !each.events().isEmpty())
                        .toList();
                if (own.isEmpty()) {
                    follow(published.get(published.size() - 1).index());
                } else {
                    complete(own);
                }
            });
        }
    }

    private Published own(Published published) {
        return new Published(
                published.index(),
                published.events().stream()
                        .filter(event -> Objects.equals(Address.in(event), address))
                        .map(address::contentOf)
                        .toList());
    }

    @Override
    public SessionLink sessions() {
        return all.sessions();
    }
}
