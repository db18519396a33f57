package io.raftkit.typed;

/**
 * Names the result of a command or query, so that a {@link TypedClient} returns that type without a cast.
 *
 * <pre>{@code
 * record Put(String key, String value) implements Command, Returns<Stored> {}
 *
 * Stored stored = client.propose(new Put("a", "b")).get();
 * }</pre>
 *
 * <p>It changes neither the encoding nor the schema of the class. If the state machine answers with another type, the
 * future fails with {@code IllegalArgumentException}, although a command was applied. So name a sealed interface if
 * there are several outcomes.
 *
 * @param <T> a subtype of the {@linkplain Protocol#results protocol's results}
 */
public interface Returns<T> {}
