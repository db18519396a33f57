package io.raftkit.storage.mapdb.records;

import io.raftkit.storage.mapdb.pages.PageSource;
import org.jspecify.annotations.Nullable;

/** Byte arrays with ids from 1 on. Not thread safe. */
public sealed interface Records permits PackedRecords, DirectRecords {
    /** The records on these pages, in the format that they have. */
    static Records open(PageSource pages) {
        return PackedRecords.areOn(pages) ? PackedRecords.open(pages) : new DirectRecords(pages);
    }

    /** The id of a new record, which is null. */
    long allocate();

    byte @Nullable [] get(long id);

    void put(long id, byte @Nullable [] record);

    void delete(long id);
}
