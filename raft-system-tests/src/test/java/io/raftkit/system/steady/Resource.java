package io.raftkit.system.steady;

/** A resource of a server. The tolerance covers pools that grow in steps, such as Netty's chunks and spare segments. */
enum Resource {
    HEAP("live heap, KiB", 2 * 1024),
    DIRECT("direct memory, KiB", 8 * 1024),
    THREADS("threads", 4),
    DESCRIPTORS("descriptors", 8),
    DISK("disk, KiB", 16 * 1024);

    final String label;
    final long tolerance;

    Resource(String label, long tolerance) {
        this.label = label;
        this.tolerance = tolerance;
    }
}
