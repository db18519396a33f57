package io.raftkit.typed;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the field that was the whole state of a {@link DeclaredStateMachine} before that state became a record.
 *
 * <pre>{@code
 * // In version 1, the state was a PersistentMap<String, Long>.
 * record State(@WholeStateBefore(2) PersistentMap<String, Long> balances, long fees) {}
 * }</pre>
 *
 * <p>Until all members run the new version, snapshots contain only this field, so you can upgrade the nodes one by one
 * and roll them back. The other fields are new: they start with their values in the initial state, and may change once
 * {@code context.applicationVersion()} has reached the version. Keep the annotation, which old backups need.
 *
 * <p>It applies to one field of the outermost record. That field must not be a record itself.
 *
 * <p>Without the annotation, a node refuses to start. Without {@code applicationVersion(2)}, it starts, but the version
 * never becomes 2, and you cannot roll back once all members run the new build. Set the version, and restart them one
 * by one.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface WholeStateBefore {
    /** The first application version whose state is the record, 1 or higher. */
    int value();
}
