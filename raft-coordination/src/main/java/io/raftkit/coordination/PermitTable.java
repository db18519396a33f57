package io.raftkit.coordination;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The holders and waiters of all locks, semaphores and leaderships. All three have the same structure: a name, its
 * holders (at most the limit given in a request), and a queue.
 *
 * <pre>
 *   "lock/billing"      holders: 12#7 with token 1790000000000000      queue: 31#2, 12#9   (session#request)
 * </pre>
 *
 * <p>A token is greater than all before it, and at least the time of the log in microseconds. So a cluster that was
 * recovered from a log that lagged, or from a backup, gives out greater tokens than the old one did.
 */
final class PermitTable {
    /** The answer to a request that is queued, or that got no permit and does not wait. */
    static final long NONE = 0;

    /** The answer to a request that is refused, because its session has too many. */
    static final long TOO_MANY = -1;

    /**
     * The maximum number of granted and queued requests per session. It limits the state, so no later version may
     * change it.
     */
    static final int MAX_PER_SESSION = 100_000;

    private static final long MICROS_PER_MILLI = 1_000;

    private static final class Claim {
        final long session;
        final long request;
        final String name;
        final int limit;
        final String label;

        /** {@link #NONE} while it waits. */
        long token;

        Claim(long session, long request, String name, int limit, String label) {
            this.session = session;
            this.request = request;
            this.name = name;
            this.limit = limit;
            this.label = label;
        }
    }

    private static final class Permits {
        final Set<Claim> holders = new LinkedHashSet<>();
        final Set<Claim> queue = new LinkedHashSet<>();

        boolean hasRoomFor(Claim next) {
            return holders.size() < next.limit;
        }
    }

    /** The permits in use, by name. */
    private final Map<String, Permits> permits = new TreeMap<>();

    /** By session and request. */
    private final Map<Long, TreeMap<Long, Claim>> claims = new HashMap<>();

    private long lastToken;

    /**
     * Grants a permit, or queues the request if it may wait. For a repeated request, returns its current state.
     *
     * @return the token, {@link #NONE} or {@link #TOO_MANY}
     */
    long acquire(ApplyContext context, long request, PermitRequest wanted) {
        TreeMap<Long, Claim> own = claims.computeIfAbsent(context.session(), any -> new TreeMap<>());
        Claim known = own.get(request);
        if (known != null) {
            return known.token;
        }
        if (own.size() >= MAX_PER_SESSION) {
            return TOO_MANY;
        }
        Claim claim = new Claim(context.session(), request, wanted.name(), wanted.limit(), wanted.label());
        Permits present = permits.computeIfAbsent(wanted.name(), any -> new Permits());
        if (present.queue.isEmpty() && present.hasRoomFor(claim)) {
            grant(context, present, claim);
        } else if (wanted.waits()) {
            present.queue.add(claim);
        }
        if (claim.token != NONE || wanted.waits()) {
            own.put(request, claim);
        }
        forgetUnused(claim);
        return claim.token;
    }

    private void grant(ApplyContext context, Permits free, Claim claim) {
        lastToken = Math.max(lastToken + 1, context.timestamp() * MICROS_PER_MILLI);
        claim.token = lastToken;
        free.holders.add(claim);
    }

    /** Removes a granted or queued request of the session, and grants the permit to the next waiter. */
    void release(ApplyContext context, long request) {
        TreeMap<Long, Claim> own = claims.get(context.session());
        Claim claim = own == null ? null : own.remove(request);
        if (claim != null) {
            remove(claim);
            grantNext(context, claim.name);
            forgetUnused(claim);
        }
    }

    /** Releases all permits of a session, and then grants them to waiters. */
    void sessionEnded(ApplyContext context, long session) {
        Map<Long, Claim> own = claims.remove(session);
        if (own != null) {
            Set<String> names = new TreeSet<>();
            for (Claim claim : own.values()) {
                remove(claim);
                names.add(claim.name);
            }
            names.forEach(name -> grantNext(context, name));
            own.values().forEach(this::forgetUnused);
        }
    }

    private void remove(Claim claim) {
        Permits held = permits.get(claim.name);
        if (held != null && !held.holders.remove(claim)) {
            held.queue.remove(claim);
        }
    }

    private void grantNext(ApplyContext context, String name) {
        Permits free = permits.get(name);
        while (free != null && !free.queue.isEmpty()) {
            Claim next = free.queue.iterator().next();
            if (!free.hasRoomFor(next)) {
                return;
            }
            free.queue.remove(next);
            grant(context, free, next);
            context.publish(Messages.granted(next.session, next.request, next.token));
        }
    }

    private void forgetUnused(Claim ended) {
        Permits used = permits.get(ended.name);
        if (used != null && used.holders.isEmpty() && used.queue.isEmpty()) {
            permits.remove(ended.name);
        }
        TreeMap<Long, Claim> own = claims.get(ended.session);
        if (own != null && own.isEmpty()) {
            claims.remove(ended.session);
        }
    }

    /** The permits that a session holds: pairs of request and token. */
    Bytes grants(long session) {
        Collection<Claim> own = claims.getOrDefault(session, new TreeMap<>()).values();
        return Messages.write(target -> {
            for (Claim claim : own) {
                if (claim.token != NONE) {
                    target.writeLong(claim.request);
                    target.writeLong(claim.token);
                }
            }
        });
    }

    /** The token and the label of the first holder; empty if there is none. */
    Bytes holder(String name) {
        @Nullable Permits held = permits.get(name);
        Optional<Claim> first =
                held == null ? Optional.empty() : held.holders.stream().findFirst();
        return first.map(claim -> Messages.write(target -> {
                    target.writeLong(claim.token);
                    target.writeUTF(claim.label);
                }))
                .orElse(Bytes.EMPTY);
    }

    /** The encoded form, for a snapshot: holders and queues in their order. */
    Bytes encode() {
        return Messages.write(target -> {
            target.writeLong(lastToken);
            target.writeInt(claims.values().stream().mapToInt(Map::size).sum());
            for (Permits each : permits.values()) {
                write(each.holders, target);
                write(each.queue, target);
            }
        });
    }

    private static void write(Set<Claim> claims, DataOutputStream target) throws IOException {
        for (Claim claim : claims) {
            target.writeLong(claim.session);
            target.writeLong(claim.request);
            target.writeUTF(claim.name);
            target.writeInt(claim.limit);
            target.writeUTF(claim.label);
            target.writeLong(claim.token);
        }
    }

    static PermitTable decode(DataInputStream source) throws IOException {
        PermitTable decoded = new PermitTable();
        decoded.lastToken = source.readLong();
        for (int left = source.readInt(); left > 0; left--) {
            Claim claim = new Claim(
                    source.readLong(), source.readLong(), source.readUTF(), source.readInt(), source.readUTF());
            claim.token = source.readLong();
            Permits used = decoded.permits.computeIfAbsent(claim.name, any -> new Permits());
            (claim.token == NONE ? used.queue : used.holders).add(claim);
            decoded.claims
                    .computeIfAbsent(claim.session, any -> new TreeMap<>())
                    .put(claim.request, claim);
        }
        return decoded;
    }
}
