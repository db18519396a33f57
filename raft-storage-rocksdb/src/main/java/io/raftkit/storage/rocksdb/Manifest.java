package io.raftkit.storage.rocksdb;

import io.raftkit.model.Bytes;
import io.raftkit.phrases.Log;
import io.raftkit.spi.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The synced part of RocksDB's manifest, which lists the table files. RocksDB treats a truncated manifest as an
 * interrupted write, and deletes the tables that are no longer listed. To detect truncation first, each commit records
 * the manifest's length in a separate file.
 *
 * @param length the bytes that were synced
 */
record Manifest(Path file, long length) {
    private static final Log LOG = Log.of(Manifest.class);
    private static final String RECORD = "manifest.length";
    private static final int RECORD_BYTES = Long.BYTES + Integer.BYTES;

    // RocksDB's log format: blocks of records, each with a masked CRC32C, a length and a type.
    private static final int BLOCK_BYTES = 32 << 10;
    private static final int HEADER_BYTES = 7;
    private static final int MASK_DELTA = 0xa282ead8;
    private static final int MASK_ROTATION = 15;

    /** The whole manifest of a database that is not open. */
    static Manifest in(Path database) throws IOException {
        Path current = database.resolve("CURRENT");
        if (!Files.exists(current)) {
            throw StoreDirectory.damaged(database, "it has no file CURRENT");
        }
        String name = new String(Files.readAllBytes(current), StandardCharsets.UTF_8).strip();
        if (!name.matches("MANIFEST-[0-9]+") || !Files.exists(database.resolve(name))) {
            throw StoreDirectory.damaged(database, "the file CURRENT names no manifest in it");
        }
        return new Manifest(database.resolve(name), Files.size(database.resolve(name)));
    }

    /** Throws if the manifest is missing, or is truncated or corrupt within the length that {@link #record} saved. */
    static void requireIntact(Path database) throws IOException {
        Optional<Manifest> durable = in(database).recorded();
        Optional<String> flaw = durable.isPresent() ? durable.get().flaw() : Optional.empty();
        if (flaw.isPresent()) {
            throw StoreDirectory.damaged(database, flaw.get());
        }
    }

    /** Whether a length is recorded, so that corruption can be distinguished from an interrupted write. */
    boolean isRecorded() throws IOException {
        return recorded().isPresent();
    }

    /** The manifest up to its recorded length; empty if an older release or a crash left no valid record. */
    private Optional<Manifest> recorded() throws IOException {
        Path record = file.resolveSibling(RECORD);
        ByteBuffer found = ByteBuffer.wrap(Files.exists(record) ? Files.readAllBytes(record) : new byte[0]);
        return found.limit() == RECORD_BYTES
                ? Optional.of(new Manifest(file, found.getLong(0)))
                        .filter(part -> part.encode().equals(found))
                : Optional.empty();
    }

    /** Records the length. No sync is needed: a stale length is a valid lower bound, and a torn record is ignored. */
    void record() {
        try (FileChannel channel =
                PrivateFiles.open(file.resolveSibling(RECORD), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.write(encode(), 0);
        } catch (IOException e) {
            LOG.debug("cannot record the length of {}, which the next commit tries again", file, e);
        }
    }

    private ByteBuffer encode() {
        CRC32C crc = new CRC32C();
        Bytes.utf8(file.getFileName() + " " + length).update(crc);
        return ByteBuffer.allocate(RECORD_BYTES)
                .putLong(length)
                .putInt((int) crc.getValue())
                .flip();
    }

    /** Describes the first corruption or truncation in the first {@code length} bytes; empty if they are intact. */
    Optional<String> flaw() throws IOException {
        if (length == 0 || !Files.exists(file)) {
            return Optional.of(file.getFileName() + " is empty or missing");
        }
        try (InputStream source = Files.newInputStream(file)) {
            for (long at = 0; at < length; at += BLOCK_BYTES) {
                int wanted = (int) Math.min(BLOCK_BYTES, length - at);
                int intact =
                        intactBytes(ByteBuffer.wrap(source.readNBytes(wanted)).order(ByteOrder.LITTLE_ENDIAN));
                if (intact < wanted) {
                    return Optional.of(file.getFileName() + " is intact only for " + (at + intact) + " of its " + length
                            + " bytes");
                }
            }
        }
        return Optional.empty();
    }

    private static int intactBytes(ByteBuffer block) {
        int at = 0;
        while (at + HEADER_BYTES <= block.limit()) {
            int count = block.getChar(at + Integer.BYTES);
            if (at + HEADER_BYTES + count > block.limit()) {
                return at;
            }
            CRC32C crc = new CRC32C();
            crc.update(block.slice(at + HEADER_BYTES - 1, 1 + count));
            if (Integer.rotateRight((int) crc.getValue(), MASK_ROTATION) + MASK_DELTA != block.getInt(at)) {
                return at;
            }
            at += HEADER_BYTES + count;
        }
        return block.limit() == BLOCK_BYTES ? BLOCK_BYTES : at; // a block ends with padding
    }
}
