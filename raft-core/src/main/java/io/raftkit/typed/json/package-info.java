/**
 * Internal: values as JSON, by Jackson 2 or Jackson 3. Only the classes whose names begin with {@code Jackson2} or
 * {@code Jackson3} refer to that version, so that either may be missing. The versions share their annotations.
 */
@NullMarked
package io.raftkit.typed.json;

import org.jspecify.annotations.NullMarked;
