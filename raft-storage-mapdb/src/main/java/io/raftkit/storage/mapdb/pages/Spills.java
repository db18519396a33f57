package io.raftkit.storage.mapdb.pages;

import io.raftkit.phrases.Log;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Temporary files for the changed pages of one commit that exceed the limit of the heap. */
final class Spills {
    private static final Log LOG = Log.of(Spills.class);

    private final Path path;
    private @Nullable DataFile file;
    private long end;

    /** This commit's file, and the files of failed commits whose pages this commit has taken over. */
    private final List<DataFile> all = new ArrayList<>();

    Spills(Path directory, long commit) {
        this.path = directory.resolve("changes-" + commit + FrozenPages.SUFFIX);
    }

    /** Moves a page from the heap to the file. If the write fails, the page stays on the heap. */
    void add(Page page) throws IOException {
        if (file == null) {
            file = new DataFile(path);
            all.add(file);
        }
        long earlier = page.positionIn(file);
        long position = earlier < 0 ? end : earlier;
        file.write(position, ByteBuffer.wrap(page.data()));
        end = Math.max(end, position + PageFile.PAGE_BYTES);
        page.unload(file, position);
    }

    void takeOver(Spills failed) {
        all.addAll(failed.all);
        failed.all.clear();
    }

    void delete() {
        for (DataFile each : all) {
            try {
                each.close();
                Files.deleteIfExists(each.path);
            } catch (IOException e) {
                LOG.warn("cannot delete {}; the next start will delete it: {}", each.path, e.toString());
            }
        }
        all.clear();
        file = null;
        end = 0;
    }
}
