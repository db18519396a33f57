package io.raftkit.client.call;

import io.raftkit.client.protocol.Frame;
import io.raftkit.model.GroupId;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The groups of a client, by name. The application's {@code GroupClient}s, pending calls and attachments keep a group
 * in memory; this table does not. It detaches idle groups, which also frees their memory at the hosts. Only the cluster
 * and the highest index of a group remain, so that read-your-writes still holds for a later {@code GroupClient}.
 * Thread-safe.
 */
public final class UsedGroups {
    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(10);

    private static final class Entry extends WeakReference<Calls> {
        final String name;
        final HighestIndex index;

        Entry(Calls calls, HighestIndex index, ReferenceQueue<Calls> queue) {
            super(calls, queue);
            this.name = calls.servers().group();
            this.index = index;
        }
    }

    private final Connections client;
    private final Map<String, Entry> entries = new ConcurrentHashMap<>();
    private final ReferenceQueue<Calls> collected = new ReferenceQueue<>();
    private volatile boolean hasNamed;

    UsedGroups(Connections client) {
        this.client = client;
    }

    /** Whether a group other than {@code default} was ever used. */
    boolean hasNamed() {
        return hasNamed;
    }

    @Nullable
    Calls get(String name) {
        Entry entry = entries.get(name);
        return entry == null ? null : entry.get();
    }

    /** The groups that are in memory. */
    List<Calls> all() {
        return entries.values().stream()
                .map(Entry::get)
                .filter(Objects::nonNull)
                .toList();
    }

    /** See {@link Connections#calls}. */
    Calls open(String name) {
        Calls present = get(name);
        return present != null && isCurrent(present) ? present : create(name);
    }

    private boolean isCurrent(Calls calls) {
        return client.isClosed() || !calls.servers().isClosed();
    }

    private synchronized Calls create(String name) {
        Calls present = get(name);
        if (present != null && isCurrent(present)) {
            return present;
        }
        forgetCollected();
        Entry earlier = entries.remove(name);
        HighestIndex index = earlier == null || earlier.index.isVoid() ? new HighestIndex() : earlier.index;
        Calls calls = new Servers(client, name, index).calls();
        entries.put(name, new Entry(calls, index, collected));
        if (!hasNamed && isNamed(name)) {
            hasNamed = true;
            sweepLater();
        }
        return calls;
    }

    private static boolean isNamed(String group) {
        return !group.equals(Frame.HOST) && !group.equals(GroupId.DEFAULT.value());
    }

    private void forgetCollected() {
        for (Reference<?> next = collected.poll(); next != null; next = collected.poll()) {
            if (next instanceof Entry entry && entry.index.isVoid()) {
                entries.remove(entry.name, entry);
            }
        }
    }

    private void sweepLater() {
        client.schedule(SWEEP_INTERVAL, () -> {
            sweepLater();
            sweep();
        });
    }

    /**
     * Detaches the groups, other than {@code default}, that have no open session or backup and had no call since the
     * last sweep. On the event loop.
     */
    public void sweep() {
        forgetCollected();
        all().stream()
                .map(Calls::servers)
                .filter(group -> isNamed(group.group()) && !group.hasDependents())
                .forEach(group -> group.router().releaseIfUnused());
    }
}
