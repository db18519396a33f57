package io.raftkit.storage.rocksdb;

import io.raftkit.error.DamagedStateException;
import io.raftkit.spi.Verifier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * One pass over the manifest and the table files, with the checksums that RocksDB computed when it wrote them. A
 * mismatch counts only if the database still has that file: compactions delete tables meanwhile.
 */
final class TableVerification implements Verifier.Pass {
    private final Database database;
    private final Deque<Map.Entry<String, Integer>> left = new ArrayDeque<>();
    private final CRC32C crc = new CRC32C();
    private boolean hasBegun;
    private long offset;

    TableVerification(Database database) {
        this.database = database;
    }

    /** Verifies all tables now, and throws if one is damaged. */
    static void verifyTables(Database database) throws IOException {
        TableVerification pass = new TableVerification(database);
        pass.left.addAll(database.tableChecksums().entrySet());
        while (!pass.left.isEmpty()) {
            pass.verifyPiece(pass.left.getFirst());
        }
    }

    @Override
    public long next() throws IOException {
        try {
            if (hasBegun) {
                return left.isEmpty() ? -1 : verifyPiece(left.getFirst());
            }
            hasBegun = true;
            left.addAll(database.tableChecksums().entrySet());
            return verifyManifest();
        } catch (DamagedStateException | IllegalStateException e) { // already reported, or database replaced
            return -1;
        }
    }

    private long verifyManifest() throws IOException {
        Manifest manifest = database.manifest();
        Optional<String> flaw = manifest.flaw();
        if (flaw.isPresent() && database.manifest().file().equals(manifest.file())) {
            throw database.damaged(flaw.get());
        }
        return manifest.length();
    }

    private long verifyPiece(Map.Entry<String, Integer> table) throws IOException {
        ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
        String flaw;
        try (FileChannel file = FileChannel.open(database.directory().resolve(table.getKey()))) {
            offset += Math.max(0, file.read(piece, offset));
            crc.update(piece.flip());
            if (offset < file.size()) {
                return piece.position();
            }
            flaw = (int) crc.getValue() == table.getValue() ? null : " has a wrong checksum";
        } catch (NoSuchFileException e) {
            flaw = " is missing";
        }
        if (flaw != null && database.tableChecksums().containsKey(table.getKey())) {
            throw database.damaged(table.getKey() + flaw);
        }
        left.removeFirst();
        crc.reset();
        offset = 0;
        return piece.position();
    }
}
