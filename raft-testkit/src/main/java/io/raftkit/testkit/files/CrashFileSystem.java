package io.raftkit.testkit.files;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * A file system in memory that simulates power failures. Code that accesses its {@link Path} through {@link
 * java.nio.file.Files} and {@link java.nio.channels.FileChannel} can be tested on it, with a power failure at each of
 * its writes.
 *
 * <pre>{@code
 * CrashFileSystem files = CrashFileSystem.create();
 * MyStore store = MyStore.open(files.directory("store"));
 * files.powerOffAfter(17);       // 17 more changes succeed, the next is interrupted, then every access fails
 * ... use the store until it fails, then close it
 * files.crash(random);           // power is restored; changes that were not durable are lost, completely or in part
 * store = MyStore.open(files.directory("store"));
 * }</pre>
 *
 * <p>Unless it is {@linkplain #likeWindows like Windows}, it guarantees what POSIX guarantees, and nothing more:
 *
 * <ul>
 *   <li>Written data can be read immediately. It is durable after {@code force} has returned.
 *   <li>Of a write that is not durable, a crash keeps nothing, everything, a prefix, or any of its 512-byte sectors.
 *     Each write is independent: a later one may survive and an earlier one not. The same holds for changes of a file's
 *     size.
 *   <li>Created, renamed and deleted files are durable after the <em>directory</em> was forced (open it for reading).
 *     Each of these changes is atomic, and they may survive in any order.
 *   <li>Data that a failed {@code force} should have made durable is lost in the next crash, even if a later {@code
 *     force} succeeds.
 *   <li>A hard link is a created file that shares the content of another. Its bytes count once.
 *   <li>A lock is released when its channel is closed, or by a crash.
 * </ul>
 *
 * <p>All behavior is deterministic. Files cannot be mapped into memory, because writes to a mapping cannot be
 * intercepted.
 */
public final class CrashFileSystem extends FileSystem {
    private final CrashProvider provider = new CrashProvider(this);
    private final CrashPath root = new CrashPath(this, true, List.of());
    private final Device device;
    private final DirectoryInode rootNode;

    private volatile boolean hasRefusedMapping;

    private CrashFileSystem(boolean isLikeWindows) {
        device = new Device(isLikeWindows);
        rootNode = new DirectoryInode(device);
    }

    /** Whether a program has tried to map a file into memory, which always fails here. */
    public boolean hasRefusedMapping() {
        return hasRefusedMapping;
    }

    void refuseMapping() {
        hasRefusedMapping = true;
    }

    /** Creates an empty file system. */
    public static CrashFileSystem create() {
        return new CrashFileSystem(false);
    }

    /**
     * Creates an empty file system with the restrictions of Windows.
     *
     * <ul>
     *   <li>A directory cannot be opened, and so cannot be forced. Created, renamed and deleted files are durable at
     *       once instead.
     *   <li>An open file cannot be deleted, renamed or replaced, and its directory cannot be renamed. Windows allows
     *       some of this, depending on how the file was opened.
     *   <li>There are no hard links, as on FAT and many network drives.
     *   <li>A locked range of a file can be read and written only through the channel that holds the lock.
     * </ul>
     *
     * <p>Like that of {@link #create}, it has no POSIX permissions. Names are case-sensitive and separated by a slash.
     *
     * <p>It does not imitate mapped files, drive letters, or virus scanners that hold files open.
     */
    public static CrashFileSystem likeWindows() {
        return new CrashFileSystem(true);
    }

    /** The number of channels and streams that were opened since the last crash, and are not closed. */
    public int openFiles() {
        synchronized (device) {
            return device.openFiles().size();
        }
    }

    /** The directory {@code /name}. It is created, durably, if it does not exist. */
    public Path directory(String name) {
        synchronized (device) {
            if (rootNode.child(name) == null) {
                rootNode.addDurably(name, new DirectoryInode(device));
            }
            return root.resolve(name);
        }
    }

    /**
     * The number of changes to the file system so far: writes, changes of size, syncs, and created, renamed and deleted
     * files.
     */
    public long changes() {
        synchronized (device) {
            return device.changes();
        }
    }

    /** The number of syncs so far, of files and of directories. */
    public long syncs() {
        synchronized (device) {
            return device.syncs();
        }
    }

    /** Lets {@code changes} more changes succeed, and cuts the power during the next one. */
    public void powerOffAfter(long changes) {
        synchronized (device) {
            device.powerOffAfter(changes);
        }
    }

    /** Cuts the power: every access fails until a crash method restores it. */
    public void powerOff() {
        synchronized (device) {
            device.powerOff();
        }
    }

    /** Whether the power is off. */
    public boolean isPoweredOff() {
        synchronized (device) {
            return device.isOff();
        }
    }

    /**
     * Cuts the power, if it is on, and restores it. Open channels stay broken. Changes that were not durable are lost,
     * kept, or torn, as {@code random} determines.
     */
    public void crash(RandomGenerator random) {
        CrashOutcome survivors = switch (random.nextInt(6)) {
            case 0 -> CrashOutcome.NOTHING;
            case 1 -> CrashOutcome.EVERYTHING;
            default -> CrashOutcome.drawnFrom(random);
        };
        crash(survivors);
    }

    /** Like {@link #crash(RandomGenerator)}, but loses all changes that were not durable. */
    public void crashKeepingNothing() {
        crash(CrashOutcome.NOTHING);
    }

    /**
     * Simulates a killed process, without a power failure: all changes can still be read, and those that were not
     * durable can still be lost. Open channels stay broken, and locks are released.
     */
    public void kill() {
        synchronized (device) {
            device.restart();
        }
    }

    /** Like {@link #crash(RandomGenerator)}, but keeps all changes. */
    public void crashKeepingEverything() {
        crash(CrashOutcome.EVERYTHING);
    }

    private void crash(CrashOutcome survivors) {
        synchronized (device) {
            device.restart();
            rootNode.crash(survivors);
        }
    }

    /**
     * Lets {@code syncs} more syncs succeed, and one fail. The data that it should have made durable is lost in the
     * next crash.
     */
    public void failSyncAfter(long syncs) {
        synchronized (device) {
            device.failSyncAfter(syncs);
        }
    }

    /** The number of syncs that have failed. */
    public long failedSyncs() {
        synchronized (device) {
            return device.failedSyncs();
        }
    }

    /** Limits the total size of all files; writes beyond it fail as on a full disk. */
    public void limit(long bytes) {
        synchronized (device) {
            device.limit(bytes);
        }
    }

    /** The total size of all files in bytes. */
    public long used() {
        synchronized (device) {
            return rootNode.bytes();
        }
    }

    /**
     * Inverts one bit of a file, durably, to simulate data corruption.
     *
     * @param bit 0 is the lowest bit of the first byte
     */
    public void flip(Path file, long bit) {
        synchronized (device) {
            try {
                fileAt(file).flip(bit);
            } catch (IOException e) {
                throw new IllegalArgumentException(e);
            }
        }
    }

    Device device() {
        return device;
    }

    CrashPath root() {
        return root;
    }

    DirectoryInode rootNode() {
        return rootNode;
    }

    private FileInode fileAt(Path path) throws IOException {
        if (provider.node(path) instanceof FileInode file) {
            return file;
        }
        throw new IOException(path + " is not a file");
    }

    @Override
    public CrashProvider provider() {
        return provider;
    }

    /** Does nothing; the file system is garbage-collected. */
    @Override
    public void close() {}

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public boolean isReadOnly() {
        return false;
    }

    @Override
    public String getSeparator() {
        return "/";
    }

    @Override
    public Iterable<Path> getRootDirectories() {
        return List.of(root);
    }

    @Override
    public Iterable<FileStore> getFileStores() {
        return List.of(new CrashFileStore(this));
    }

    @Override
    public Set<String> supportedFileAttributeViews() {
        return Set.of("basic");
    }

    @Override
    public Path getPath(String first, String... more) {
        String text = more.length == 0 ? first : first + "/" + String.join("/", more);
        List<String> names = Pattern.compile("/")
                .splitAsStream(text)
                .filter(name -> !name.isEmpty())
                .toList();
        return new CrashPath(this, text.startsWith("/"), names);
    }

    @Override
    public PathMatcher getPathMatcher(String syntaxAndPattern) {
        PathMatcher matcher = Path.of("").getFileSystem().getPathMatcher(syntaxAndPattern);
        return path -> matcher.matches(Path.of(path.toString()));
    }

    @Override
    public UserPrincipalLookupService getUserPrincipalLookupService() {
        throw new UnsupportedOperationException("files have no owners");
    }

    @Override
    public WatchService newWatchService() {
        throw new UnsupportedOperationException("files cannot be watched");
    }
}
