package io.raftkit.typed;

/**
 * A query result or a batch of events, with the log index up to which it is complete.
 *
 * @param index pass this index to {@link TypedClient#events} to get the events that follow {@code value}
 * @param value the query result, or the events in order
 */
public record Indexed<T>(long index, T value) {}
