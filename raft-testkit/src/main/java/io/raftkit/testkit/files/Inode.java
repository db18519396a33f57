package io.raftkit.testkit.files;

import java.io.IOException;

/** A file or directory. Guarded by its {@link Device}. */
abstract sealed class Inode permits FileInode, DirectoryInode {
    private final Device device;

    Inode(Device device) {
        this.device = device;
    }

    final Device device() {
        return device;
    }

    /** Makes all changes durable; if that fails, they will be lost in the next crash. */
    final void sync() throws IOException {
        device.sync(this::persist, this::lose);
    }

    /** Makes pending changes durable. */
    abstract void persist();

    /** Marks pending changes as lost. They can be read until the next crash. */
    abstract void lose();

    /** Applies the pending changes that survive a crash, and drops the others. */
    abstract void crash(CrashOutcome survivors);

    /** Whether this inode is an open file, or a directory that contains one. */
    abstract boolean isInUse();

    /** The size of this file, or the total size of all files below this directory. */
    abstract long bytes();
}
