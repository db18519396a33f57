package io.raftkit.coordination;

import io.raftkit.coordination.PermitRequest.Side;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The holders and waiters of all locks, semaphores, leaderships and read-write locks. All have the same structure: a
 * name, its holders (at most the limit given in a request), and a queue.
 *
 * <pre>
 *   "lock/billing"      holders: 12#7 with token 1790000000000000      queue: 31#2, 12#9   (session#request)
 * </pre>
 *
 * <p>A fencing token is greater than all before it, and at least the log entry's timestamp in microseconds. So a
 * cluster that was recovered from a log that lagged, or from a backup, gives out greater tokens than the old one did.
 *
 * <p>A revoked permit is only marked. Like any other, it is free when its holder releases it or its session ends:
 * before that, the holder may still believe that it holds the permit.
 */
final class PermitTable {
    /** The answer to a request that is queued, or that got no permit and does not wait. */
    static final long NONE = 0;

    /** The answer to a request that is refused, because its session has {@link #MAX_PER_SESSION} requests already. */
    static final long TOO_MANY = -1;

    /**
     * The maximum number of granted and queued requests per session. Later releases must not change it, because it
     * affects how commands are applied.
     */
    static final int MAX_PER_SESSION = 100_000;

    private static final long MICROS_PER_MILLI = 1_000;

    private static final class Claim {
        final long session;
        final long request;
        final String name;
        final int limit;
        final String label;
        final Side side;

        /** The fencing token; {@link #NONE} while the request waits. */
        long token;

        // Set only from feature level 2 on.
        String process = "";
        long since;
        boolean isRevoked;

        Claim(long session, long request, PermitRequest wanted) {
            this.session = session;
            this.request = request;
            this.name = wanted.name();
            this.limit = wanted.limit();
            this.label = wanted.label();
            this.side = wanted.side();
        }

        LockUse use() {
            LockUse.State held = isRevoked ? LockUse.State.REVOKED : LockUse.State.HOLDS;
            long millis = since != 0 ? since : token / MICROS_PER_MILLI;
            Instant time = millis == 0 ? null : Instant.ofEpochMilli(millis);
            return new LockUse(name, token == NONE ? LockUse.State.WAITS : held, token, time, process, label, session);
        }
    }

    private static final class Permits {
        final Set<Claim> holders = new LinkedHashSet<>();
        final Set<Claim> queue = new LinkedHashSet<>();

        boolean hasRoomFor(Claim next) {
            if (!holders.isEmpty() && holders.iterator().next().side == Side.WRITE) {
                return false;
            }
            return holders.size() < next.limit;
        }
    }

    /** The permits in use, by name. */
    private final NavigableMap<String, Permits> permits = new TreeMap<>();

    /** The granted and queued requests, by session id and then by request number. */
    private final Map<Long, TreeMap<Long, Claim>> claims = new HashMap<>();

    private long lastToken;

    /**
     * Grants a permit, or queues the request if it may wait. For a repeated request, returns its current state.
     *
     * @param process the name of the process that asks; empty if it is unknown
     * @return the token, {@link #NONE} or {@link #TOO_MANY}
     */
    long acquire(ApplyContext context, long request, PermitRequest wanted, String process) {
        TreeMap<Long, Claim> own = claims.computeIfAbsent(context.session(), any -> new TreeMap<>());
        Claim known = own.get(request);
        if (known != null) {
            return known.token;
        }
        if (own.size() >= MAX_PER_SESSION) {
            return TOO_MANY;
        }
        Claim claim = new Claim(context.session(), request, wanted);
        claim.process = shared(process, own);
        claim.since = since(context);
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

    /** Deduplicates the process name among the claims of a session, to save memory. */
    private static String shared(String process, NavigableMap<Long, Claim> own) {
        String former = own.isEmpty() ? "" : own.lastEntry().getValue().process;
        return former.equals(process) ? former : process;
    }

    private static long since(ApplyContext context) {
        return context.features() >= Levels.REVISED_RULES ? context.timestamp() : 0;
    }

    private void grant(ApplyContext context, Permits free, Claim claim) {
        claim.token = nextToken(context);
        claim.since = since(context);
        free.holders.add(claim);
    }

    long nextToken(ApplyContext context) {
        lastToken = Math.max(lastToken + 1, context.timestamp() * MICROS_PER_MILLI);
        return lastToken;
    }

    /** Tells the holders in a range of tokens to give up their permits. See {@link Messages#revoke}. */
    Bytes revoke(ApplyContext context, String name, long firstToken, long lastToken) {
        List<Claim> holders = holders(name, firstToken, lastToken);
        long highest = NONE;
        for (Claim holder : holders) {
            holder.isRevoked = true;
            context.publish(Messages.revoked(holder.session, holder.request, holder.token));
            highest = Math.max(highest, holder.token);
        }
        return Messages.numbers(holders.size(), highest);
    }

    /** The answer to {@link Messages#queryHolders}. */
    Bytes countHolders(String name, long firstToken, long lastToken) {
        List<Claim> holders = holders(name, firstToken, lastToken);
        return Messages.numbers(
                holders.size(),
                holders.stream().filter(holder -> holder.process.isEmpty()).count());
    }

    private List<Claim> holders(String name, long firstToken, long lastToken) {
        return permits.getOrDefault(name, new Permits()).holders.stream()
                .filter(holder -> holder.token >= firstToken && holder.token <= lastToken)
                .toList();
    }

    /** The holders and waiters of the locks from this name on, one list for each lock. Reads the table lazily. */
    Iterator<List<LockUse>> uses(String from) {
        return permits.tailMap(from, true).values().stream()
                .map(each -> Stream.concat(each.holders.stream(), each.queue.stream())
                        .map(Claim::use)
                        .toList())
                .iterator();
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

    /** Removes a request of the session unless it was granted. Returns its token, or {@link #NONE}. */
    long leaveQueue(ApplyContext context, long request) {
        Claim claim = claims.getOrDefault(context.session(), new TreeMap<>()).get(request);
        if (claim != null && claim.token != NONE) {
            return claim.token;
        }
        release(context, request);
        return NONE;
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

    /** The permits that a session holds: see {@link Messages#queryGrants}. */
    Bytes grants(long session, boolean marksRevoked) {
        Collection<Claim> own = claims.getOrDefault(session, new TreeMap<>()).values();
        return Messages.write(target -> {
            for (Claim claim : own) {
                if (claim.token != NONE) {
                    target.writeLong(claim.request);
                    target.writeLong(marksRevoked && claim.isRevoked ? -claim.token : claim.token);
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

    /**
     * The encoded form, for a snapshot: holders and queues in their order.
     *
     * @param isRevised whether to write the fields of feature level 2
     */
    Bytes encode(boolean isRevised) {
        return Messages.write(target -> {
            target.writeLong(lastToken);
            target.writeInt(claims.values().stream().mapToInt(Map::size).sum());
            for (Permits each : permits.values()) {
                write(each.holders, isRevised, target);
                write(each.queue, isRevised, target);
            }
        });
    }

    private static void write(Set<Claim> claims, boolean isRevised, DataOutputStream target) throws IOException {
        for (Claim claim : claims) {
            target.writeLong(claim.session);
            target.writeLong(claim.request);
            target.writeUTF(claim.name);
            target.writeInt(claim.limit);
            target.writeUTF(claim.label);
            target.writeLong(claim.token);
            if (isRevised) {
                target.writeUTF(claim.side.name());
                target.writeUTF(claim.process);
                target.writeLong(claim.since);
                target.writeBoolean(claim.isRevoked);
            }
        }
    }

    static PermitTable decode(DataInputStream source, boolean isRevised) throws IOException {
        PermitTable decoded = new PermitTable();
        decoded.lastToken = source.readLong();
        for (int left = source.readInt(); left > 0; left--) {
            Claim claim = read(source, isRevised);
            Permits used = decoded.permits.computeIfAbsent(claim.name, any -> new Permits());
            (claim.token == NONE ? used.queue : used.holders).add(claim);
            TreeMap<Long, Claim> own = decoded.claims.computeIfAbsent(claim.session, any -> new TreeMap<>());
            claim.process = shared(claim.process, own);
            own.put(claim.request, claim);
        }
        return decoded;
    }

    private static Claim read(DataInputStream source, boolean isRevised) throws IOException {
        long session = source.readLong();
        long request = source.readLong();
        String name = source.readUTF();
        int limit = source.readInt();
        String label = source.readUTF();
        long token = source.readLong();
        Side side = isRevised ? Side.valueOf(source.readUTF()) : Side.NONE;
        Claim claim = new Claim(session, request, new PermitRequest(name, limit, true, label, side));
        claim.token = token;
        if (isRevised) {
            claim.process = source.readUTF();
            claim.since = source.readLong();
            claim.isRevoked = source.readBoolean();
        }
        return claim;
    }
}
