package io.raftkit.storage.mapdb.files;

import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.spi.DirectoryLock;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.NoSpaceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * A locked data directory that belongs to this server.
 *
 * <p>A new store is created in four durable steps: {@code raft.lock}, {@code identity.tmp}, the first segment,
 * {@code identity}. Nothing is written to the log before the last step, so an interrupted creation starts over. A
 * directory with segments but without these files has lost its identity. The exception is a damaged log that is being
 * quarantined: the file {@code setting-aside} then names the owner until the next log has its {@code identity}.
 */
public final class Ownership implements AutoCloseable {
    /** The interval at which {@link #renew} checks the lock. */
    private static final long RENEWAL_NANOS = 10_000_000;

    private final StoreDirectory directory;
    private final DirectoryLock lock;
    private final EventLoop clock;
    private Identity identity;
    private boolean unconfirmed;
    private long renewed;
    private volatile boolean isClosed;

    private Ownership(
            StoreDirectory directory, DirectoryLock lock, EventLoop clock, Identity identity, boolean unconfirmed) {
        this.directory = directory;
        this.lock = lock;
        this.clock = clock;
        this.renewed = clock.nanoTime();
        this.identity = identity;
        this.unconfirmed = unconfirmed;
    }

    /**
     * The server that asks to own a directory.
     *
     * @param group its Raft group, or the deployment of a host
     * @param isShared whether it is a host
     * @param incarnations supplies the incarnation of a new log
     */
    public record Claim(
            GroupId group, NodeId self, boolean isShared, EventLoop clock, Supplier<Incarnation> incarnations) {
        /** The claim of a standalone node. */
        public static Claim of(LogStore.Context node) {
            return new Claim(node.group(), node.self(), false, node.disk(), () -> new Incarnation(UUID.randomUUID()));
        }

        /** For instance {@code host n1}. */
        String who() {
            return (isShared ? "host " : "node ") + self;
        }
    }

    /**
     * Locks the directory, and creates it if it does not exist. Leaves it unchanged if it cannot be used.
     *
     * @throws StorageException if it is locked, not writable, damaged or belongs to another server
     */
    public static Ownership take(StoreDirectory directory, Claim claim) {
        try {
            directory.create();
            inspect(directory, claim);
            if (!Files.isWritable(directory.path())) {
                throw new StorageException(notWritable(directory));
            }
            return lockAndIdentify(directory, claim);
        } catch (IOException e) {
            throw new StorageException(notWritable(directory) + " (" + e + ")", e);
        }
    }

    private static Ownership lockAndIdentify(StoreDirectory directory, Claim claim) throws IOException {
        DirectoryLock lock = DirectoryLock.take(directory.lock());
        try {
            Identity known = inspect(directory, claim).orElse(null);
            if (known != null) {
                directory.endSettingAside();
            } else if (Files.exists(directory.settingAside()) && !Files.exists(directory.newIdentity())) {
                directory.finishSettingAside(Identity.read(directory.settingAside()));
            }
            Identity identity = known == null ? mint(directory, claim) : known;
            return new Ownership(directory, lock, claim.clock(), identity, known == null);
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    private static String notWritable(StoreDirectory directory) {
        return directory + " cannot be created or written by user '" + System.getProperty("user.name")
                + "': give that user write permission, or choose another directory";
    }

    /** Reads and checks the identity; empty if the directory has no owner yet. */
    private static Optional<Identity> inspect(StoreDirectory directory, Claim claim) throws IOException {
        if (Files.exists(directory.identity())) {
            Identity found = Identity.read(directory.identity());
            check(found, directory, claim);
            return Optional.of(found);
        }
        if (Files.exists(directory.settingAside())) {
            check(Identity.read(directory.settingAside()), directory, claim);
        } else {
            refuseForeign(directory, claim);
        }
        return Optional.empty();
    }

    private static void check(Identity found, StoreDirectory directory, Claim claim) {
        if (found.isShared() && !claim.isShared()) {
            throw new StorageException(directory + " holds the shared log of host " + found.node()
                    + ": open it with a RaftHost, and give " + claim.who() + " its own directory");
        }
        if (!found.isShared() && claim.isShared()) {
            throw new StorageException(directory + " holds the log of the lone node " + found.node() + " of group "
                    + found.group() + ": give " + claim.who() + " its own directory, and pass this log to that group"
                    + " with GroupBuilder.log");
        }
        if (!found.node().equals(claim.self())) {
            throw new StorageException(directory + " belongs to " + (claim.isShared() ? "host " : "node ")
                    + found.node() + ", not " + claim.self() + ": give " + claim.who() + " its own directory");
        }
        if (!found.group().equals(claim.group())) {
            String kind = claim.isShared() ? "deployment " : "group ";
            throw new StorageException(directory + " belongs to " + kind + found.group() + ", not " + claim.group()
                    + ": give " + kind + claim.group() + " its own directory");
        }
    }

    private static void refuseForeign(StoreDirectory directory, Claim claim) throws IOException {
        List<String> names = directory.names();
        List<Long> segments = directory.segmentNumbers();
        boolean unfinished = Files.exists(directory.newIdentity());
        if (!segments.isEmpty() && !(unfinished && segments.equals(List.of(1L)))) {
            throw new StorageException(directory + " holds a log without the file 'identity': restore that file from a"
                    + " backup, or give " + claim.who()
                    + " an empty directory and re-add it as a learner");
        }
        List<Path> ours =
                List.of(directory.lock(), directory.newIdentity(), directory.newSegment(), directory.segment(1));
        for (String name : names) {
            if (!ours.contains(directory.path().resolve(name))) {
                throw new StorageException(directory + " is not empty and holds no log (but '" + name + "'): give "
                        + claim.who() + " an empty directory of its own");
            }
        }
    }

    private static Identity mint(StoreDirectory directory, Claim claim) throws IOException {
        directory.deleteSpares();
        directory.delete(directory.newSegment());
        directory.delete(directory.segment(1));
        directory.delete(directory.newIdentity());
        Path aside = directory.settingAside();
        Incarnation former = Files.exists(aside) ? Identity.read(aside).incarnation() : null;
        Identity identity = new Identity(
                claim.group(),
                claim.self(),
                claim.incarnations().get(),
                former,
                Identity.NEWEST_FORMAT,
                claim.isShared());
        identity.write(directory.newIdentity());
        directory.sync();
        return identity;
    }

    /** Moves the damaged log to {@link StoreDirectory#aside}, and begins an empty log with a new incarnation. */
    public void setAside(Claim claim) throws IOException {
        directory.setAside(identity);
        identity = mint(directory, claim);
        unconfirmed = true;
    }

    public StoreDirectory directory() {
        return directory;
    }

    /** The loop on which the log does its I/O. */
    public EventLoop disk() {
        return clock;
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** The owner of the directory. */
    public Identity identity() {
        return identity;
    }

    /** Whether the first segment must still be created. */
    public boolean isNew() {
        return unconfirmed;
    }

    /**
     * Durably raises an old format in the file {@code identity}. Call this before a segment is created.
     *
     * @throws NoSpaceException if the file cannot be written; the format has not changed then
     */
    public void declareNewestFormat() throws IOException {
        if (identity.format() == Identity.NEWEST_FORMAT) {
            return;
        }
        Identity changed = identity.withNewestFormat();
        directory.delete(directory.newIdentity());
        try {
            changed.write(directory.newIdentity());
        } catch (IOException e) {
            directory.delete(directory.newIdentity());
            throw new NoSpaceException("cannot write " + directory.newIdentity() + ": " + RootCause.of(e), e);
        }
        directory.publish(directory.newIdentity(), directory.identity());
        identity = changed;
    }

    /** Completes a new store by publishing its {@code identity} file. Its first segment must be durable. */
    public void confirm() throws IOException {
        if (unconfirmed) {
            directory.publish(directory.newIdentity(), directory.identity());
            directory.endSettingAside();
            unconfirmed = false;
        }
    }

    /**
     * Makes sure that the directory is still locked, unless that was checked a few milliseconds ago. To be called
     * before each write.
     *
     * @throws StorageException if another process has locked it
     */
    public void renew() throws IOException {
        long now = clock.nanoTime();
        if (now - renewed >= RENEWAL_NANOS) {
            lock.renew();
            renewed = now;
        }
    }

    /**
     * Releases the directory lock, because the log could not be opened.
     *
     * @return the error for the caller to throw
     */
    public StorageException abandon(Exception cause, int segmentBytes) {
        try {
            close();
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
        return cause instanceof StorageException refused
                ? refused
                : new StorageException(
                        "the log in " + directory + " cannot be opened: " + RootCause.of(cause)
                                + ". If the disk is full, free at least " + Math.max(1, segmentBytes >> 20)
                                + " MiB, the size of a segment",
                        cause);
    }

    /** Releases the directory lock. */
    @Override
    public void close() throws IOException {
        isClosed = true;
        lock.close();
    }
}
