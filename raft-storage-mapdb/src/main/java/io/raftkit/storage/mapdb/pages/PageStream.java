package io.raftkit.storage.mapdb.pages;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The snapshot format of feature level 1: the number and bytes of each page that was ever written, and then -1. */
public final class PageStream {
    private PageStream() {}

    public static void write(FrozenPages source, DataOutput target) throws IOException {
        for (long number = 0; number < source.end(); number++) {
            source.releaseBefore(number);
            if (!source.isZero(number)) {
                target.writeLong(number);
                target.write(source.read(number));
            }
        }
        target.writeLong(-1);
    }

    /** Fills a cleared store. The pages bypass its cache, where they would only prolong garbage collections. */
    public static void read(DataInput source, PageStore target) throws IOException {
        byte[][] buffers = new byte[DataFile.MOST_UNSYNCED_BYTES / PageFile.PAGE_BYTES][PageFile.PAGE_BYTES];
        List<Page> pages = new ArrayList<>();
        for (long number = source.readLong(); number >= 0; number = source.readLong()) {
            source.readFully(buffers[pages.size()]);
            pages.add(new Page(number, buffers[pages.size()]));
            if (pages.size() == buffers.length) {
                target.writeIncomplete(pages);
                pages.clear();
            }
        }
        target.writeIncomplete(pages);
    }
}
