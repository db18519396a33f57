package io.raftkit.typed;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The version of the application that introduces a type, a field or an enum constant of commands. A command that uses
 * the annotated element is refused until all members have declared that version by
 * {@code RaftNodeBuilder.applicationVersion}.
 *
 * <pre>{@code
 * record Deposit(String account, long amount, @Since(2) String note) implements Command {}
 * }</pre>
 *
 * <p>A field with this annotation is not written while it is null, an empty {@code Optional}, or a primitive that is 0
 * or false. {@link TypedClient} and {@link Protocol#command} also leave out an empty collection or text that the
 * constructor supplies for null. Such a command does not use the field, and earlier versions can read it. The field is
 * written if it would otherwise get another value, such as that of an initializer. These rules replace
 * {@code JsonInclude}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.RECORD_COMPONENT, ElementType.FIELD})
public @interface Since {
    /** The application version, 1 or higher. */
    int value();
}
