package io.raftkit.bench.compare;

/** The commands in JSON. As in the tutorial, they are a sealed interface, so each carries the name of its type. */
sealed interface RecordCommand {
    long key();

    String value();

    record Put(long key, String value) implements RecordCommand {}
}
