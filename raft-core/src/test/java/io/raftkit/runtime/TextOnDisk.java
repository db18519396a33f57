package io.raftkit.runtime;

import io.raftkit.fixtures.Text;
import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** A text whose commits survive a restart. */
public final class TextOnDisk extends Text implements DurableStateMachine {
    /** The last commit. */
    public static final class Disk {
        Bytes position = Bytes.EMPTY;
        String text = "";
        int captures;

        /** Fails commits while it is set. */
        @Nullable
        IOException failure;

        /** Runs while a snapshot is restored, and after each commit. */
        Runnable duringRestore = () -> {};

        Runnable afterCommit = () -> {};
    }

    private final Disk disk;

    public TextOnDisk(Disk disk) {
        this.disk = disk;
        replace(disk.text);
    }

    @Override
    public Bytes position() {
        return disk.position;
    }

    @Override
    public Commit commit(Bytes position) {
        String committed = text();
        return () -> {
            if (disk.failure != null) {
                throw disk.failure;
            }
            disk.position = position;
            disk.text = committed;
            disk.afterCommit.run();
        };
    }

    @Override
    public Capture capture() {
        disk.captures++;
        return super.capture();
    }

    @Override
    public void restore(InputStream source) throws IOException {
        disk.duringRestore.run();
        super.restore(source);
    }
}
