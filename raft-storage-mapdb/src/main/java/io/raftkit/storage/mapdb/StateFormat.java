package io.raftkit.storage.mapdb;

import io.raftkit.error.StorageException;
import io.raftkit.libraries.Pieces;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Levels;
import io.raftkit.spi.PrivateFiles;
import io.raftkit.storage.mapdb.maps.StateStore;
import io.raftkit.storage.mapdb.pages.FrozenPages;
import io.raftkit.storage.mapdb.pages.PageStore;
import io.raftkit.storage.mapdb.pages.PageStream;
import io.raftkit.storage.mapdb.records.DirectRecords;
import io.raftkit.storage.mapdb.records.Garbage;
import io.raftkit.storage.mapdb.records.PackedRecords;
import io.raftkit.storage.mapdb.records.Records;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The two formats of a {@link MapDbState} and of its snapshots. A commit uses the format of the feature level that its
 * position records, and a snapshot uses the format of the commit that it captures. So below level 2, earlier releases
 * can read both, whether the state was created, opened or restored.
 */
final class StateFormat {
    private static final Logger LOG = LoggerFactory.getLogger(StateFormat.class);

    /** The magic number of a snapshot with the pages of {@link DirectRecords}. */
    private static final int PAGES = 0x524b_5331; // RKS1

    /** The magic number of a snapshot with the used parts of the pages of {@link PackedRecords}. */
    private static final int CELLS = 0x524b_5332; // RKS2

    /** The magic number of a record-by-record snapshot, used during a migration or to omit {@link Garbage}. */
    private static final int RECORDS = 0x524b_5333; // RKS3

    private static final int BUFFER_BYTES = 1 << 16;

    /**
     * The {@link MapDbState#position} that a node commits begins with this version byte and four longs. The
     * configuration follows, after its length.
     */
    private static final int POSITION_VERSION = 1;

    private static final int CONFIGURATION_AT = 1 + 4 * Long.BYTES;

    private StateFormat() {}

    /**
     * Whether a {@link MapDbState#position} records a feature level below 2, so that earlier releases must be able to
     * read the state.
     */
    private static boolean needsEarlierFormat(Bytes position) {
        try {
            DataInputStream source = new DataInputStream(position.asInputStream());
            if (source.read() != POSITION_VERSION) {
                return false;
            }
            source.skipNBytes(CONFIGURATION_AT - 1);
            Configuration configuration = Configuration.decode(Bytes.wrap(source.readNBytes(source.readInt())));
            return configuration.levels().features() < Levels.REVISED_RULES;
        } catch (IOException | RuntimeException e) {
            return false; // the position has another format, so it was not written by a node
        }
    }

    /** Converts the records to the format of the feature level in {@code position}, or starts migrating to it. */
    static void adapt(StateStore store, PageStore pages, Bytes position) {
        boolean isPacked = store.records() instanceof PackedRecords;
        if (isPacked && needsEarlierFormat(position)) {
            if (!store.moveValuesInside()) {
                throw new IllegalStateException("the state has the format of feature level 2, but its cluster has a"
                        + " lower level. Open all its sorted maps before the first commit, to convert it");
            }
            store.convert(records -> unpack((PackedRecords) records, pages));
        } else if (!isPacked && !needsEarlierFormat(position)) {
            LOG.info("the {} starts migrating to the format of feature level 2; each commit migrates a part", pages);
            store.convert(records -> PackedRecords.beginMigration(pages));
        }
    }

    /**
     * Converts to the format of feature level 1 by copying all records. That is usually cheap, because the state is
     * new: it starts in the packed format, and learns the cluster's level only at its first commit.
     */
    private static Records unpack(PackedRecords records, PageStore pages) {
        Path copy = pages.temporaryFile();
        try {
            try (OutputStream target = Pieces.of(Channels.newOutputStream(PrivateFiles.open(
                    copy,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.WRITE)))) {
                DataOutputStream out = new DataOutputStream(new BufferedOutputStream(target, BUFFER_BYTES));
                records.writeTo(out);
                out.flush();
            }
            pages.clear();
            Records unpacked;
            try (InputStream source = new BufferedInputStream(Pieces.of(Files.newInputStream(copy)), BUFFER_BYTES)) {
                unpacked = DirectRecords.read(new DataInputStream(source), pages);
            }
            Files.delete(copy);
            return unpacked;
        } catch (IOException e) {
            throw new StorageException(
                    "the " + pages + " cannot be written in the format of feature level 1: " + e.getMessage(), e);
        }
    }

    static void writeSnapshot(FrozenPages frozen, OutputStream target) throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(target, BUFFER_BYTES));
        if (!PackedRecords.areOn(frozen)) {
            out.writeInt(PAGES);
            PageStream.write(frozen, out);
        } else if (PackedRecords.open(frozen).isMigrating() || !new Garbage(PackedRecords.open(frozen)).isEmpty()) {
            out.writeInt(RECORDS);
            PackedRecords.open(frozen).writeTo(out);
        } else {
            out.writeInt(CELLS);
            PackedRecords.writePages(frozen, out);
        }
        out.flush();
    }

    /** Replaces the pages with a snapshot. Calls {@code beforeChange} after the snapshot's header is validated. */
    static void readSnapshot(InputStream source, PageStore pages, Runnable beforeChange) throws IOException {
        PushbackInputStream peeked = new PushbackInputStream(source);
        DataInputStream in = new DataInputStream(peeked);
        int magic = in.readInt();
        if (magic != PAGES && magic != CELLS && magic != RECORDS) {
            throw new IOException("the snapshot was not written by a " + MapDbState.class.getSimpleName());
        }
        int first = in.readUnsignedByte();
        // The end marker -1 follows the header directly, so the snapshot has no pages.
        if (first == 0xFF) {
            throw new IOException("the snapshot is empty: it was taken of a MapDbState that was never committed."
                    + " The data can be recovered only from a log that was never compacted");
        }
        peeked.unread(first);
        beforeChange.run();
        pages.clear();
        switch (magic) {
            case PAGES -> PageStream.read(in, pages);
            case CELLS -> PackedRecords.readPages(in, pages);
            default -> PackedRecords.read(in, pages);
        }
        pages.flush();
    }
}
