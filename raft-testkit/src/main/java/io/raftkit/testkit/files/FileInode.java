package io.raftkit.testkit.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A file: its current content, its durable content, and the changes between them. */
final class FileInode extends Inode {
    private interface Change {
        void apply(Content content, CrashOutcome survivors);
    }

    private final Content seen = new Content();
    private final Content durable = new Content();
    private final List<Change> unsynced = new ArrayList<>();
    private final List<FileLock> locks = new ArrayList<>();

    FileInode(Device device) {
        super(device);
    }

    int size() {
        return seen.size();
    }

    byte[] read(long offset, int count) {
        return seen.copy(offset, count);
    }

    void write(long offset, byte[] bytes) throws IOException {
        device().change(() -> add((content, survivors) -> put(content, offset, bytes, survivors)));
    }

    void resize(long size) throws IOException {
        device().change(() -> add((content, survivors) -> {
            if (survivors.keepsChange()) {
                content.resize(size);
            }
        }));
    }

    private void add(Change change) {
        change.apply(seen, CrashOutcome.EVERYTHING);
        unsynced.add(change);
    }

    private static void put(Content content, long offset, byte[] bytes, CrashOutcome survivors) {
        long firstSector = offset / CrashOutcome.SECTOR_BYTES;
        long end = offset + bytes.length;
        boolean[] kept = survivors.keptSectors(
                (int) ((end + CrashOutcome.SECTOR_BYTES - 1) / CrashOutcome.SECTOR_BYTES - firstSector));
        for (int i = 0; i < kept.length; i++) {
            if (kept[i]) {
                long from = Math.max(offset, (firstSector + i) * CrashOutcome.SECTOR_BYTES);
                long to = Math.min(end, (firstSector + i + 1) * CrashOutcome.SECTOR_BYTES);
                boolean isLast = i + 1 == kept.length || !kept[i + 1];
                int count = (int) (to - from);
                content.put(from, bytes, (int) (from - offset), isLast ? survivors.keptOf(count) : count);
            }
        }
    }

    void flip(long bit) {
        seen.flip(bit);
        if (bit / 8 < durable.size()) {
            durable.flip(bit);
        }
    }

    /** Adds a lock; throws if it overlaps with another one. */
    void lock(FileLock lock) {
        locks.removeIf(each -> !each.isValid());
        if (locks.stream().anyMatch(each -> each.overlaps(lock.position(), lock.size()))) {
            throw new OverlappingFileLockException();
        }
        locks.add(lock);
    }

    /** On Windows, throws if a lock of another channel excludes this access. */
    void checkUnlocked(FileChannel channel, long offset, int count, boolean isWrite) throws IOException {
        if (device().isLikeWindows()
                && locks.stream()
                        .filter(lock -> lock.isValid() && lock.overlaps(offset, count))
                        .anyMatch(lock -> lock.isShared() ? isWrite : !channel.equals(lock.channel()))) {
            throw new IOException("another channel has locked a part of the file");
        }
    }

    @Override
    boolean isInUse() {
        return device().openFiles().contains(this);
    }

    @Override
    void persist() {
        unsynced.forEach(change -> change.apply(durable, CrashOutcome.EVERYTHING));
        unsynced.clear();
    }

    @Override
    void lose() {
        unsynced.clear();
    }

    @Override
    void crash(CrashOutcome survivors) {
        unsynced.forEach(change -> change.apply(durable, survivors));
        unsynced.clear();
        seen.become(durable);
        locks.clear();
    }

    @Override
    long bytes() {
        return seen.size();
    }

    /** A growing byte array. */
    private static final class Content {
        private byte[] bytes = new byte[0];
        private int size;

        int size() {
            return size;
        }

        /** Writes {@code count} bytes of {@code source} at {@code offset}, and fills a gap before them with zeros. */
        void put(long offset, byte[] source, int from, int count) {
            int end = Math.toIntExact(offset + count);
            if (end > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(end, 2 * bytes.length));
            }
            System.arraycopy(source, from, bytes, (int) offset, count);
            size = Math.max(size, end);
        }

        /** Truncates, or extends with zeros. */
        void resize(long newSize) {
            int end = Math.toIntExact(newSize);
            if (end < size) {
                Arrays.fill(bytes, end, size, (byte) 0);
            } else if (end > bytes.length) {
                bytes = Arrays.copyOf(bytes, end);
            }
            size = end;
        }

        byte[] copy(long offset, int count) {
            return Arrays.copyOfRange(bytes, (int) offset, (int) offset + count);
        }

        void flip(long bit) {
            int at = Math.toIntExact(bit / 8);
            if (at >= size) {
                throw new IllegalArgumentException("bit " + bit + " is after the end of the file at byte " + size);
            }
            bytes[at] ^= (byte) (1 << (bit % 8));
        }

        void become(Content other) {
            bytes = other.bytes.clone();
            size = other.size;
        }
    }
}
