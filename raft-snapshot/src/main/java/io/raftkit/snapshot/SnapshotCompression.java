package io.raftkit.snapshot;

/**
 * The compression of the files that a {@link FileSnapshotStore} writes. Every store reads every compression format, and
 * servers exchange the uncompressed state. So members of a cluster may use different settings, and a changed setting
 * does not affect existing snapshots.
 */
public enum SnapshotCompression {
    /** No compression. */
    NONE(ChunkCodec.PLAIN),

    /** Compression with zstd. The application must depend on {@code com.github.luben:zstd-jni}. */
    ZSTD(ChunkCodec.ZSTD);

    private final ChunkCodec codec;

    SnapshotCompression(ChunkCodec codec) {
        this.codec = codec;
    }

    /** Returns the codec. Throws if it needs the zstd library and that is missing. */
    ChunkCodec codec() {
        codec.require();
        return codec;
    }
}
