package io.raftkit.phrases;

import static org.slf4j.spi.LocationAwareLogger.DEBUG_INT;
import static org.slf4j.spi.LocationAwareLogger.ERROR_INT;
import static org.slf4j.spi.LocationAwareLogger.INFO_INT;
import static org.slf4j.spi.LocationAwareLogger.TRACE_INT;
import static org.slf4j.spi.LocationAwareLogger.WARN_INT;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LocationAwareLogger;

/**
 * The logger of all libraries. It takes the formats of SLF4J, and keeps each message on {@linkplain Quoting#line one
 * line}, because names, paths and the messages of exceptions can contain a user's input.
 */
public final class Log {
    private final Logger logger;

    private Log(Logger logger) {
        this.logger = logger;
    }

    public static Log of(Class<?> source) {
        return named(source.getName());
    }

    public static Log named(String name) {
        return new Log(LoggerFactory.getLogger(name));
    }

    public void trace(String format, @Nullable Object... arguments) {
        if (logger.isTraceEnabled()) {
            write(TRACE_INT, logger::trace, format, arguments);
        }
    }

    public void debug(String format, @Nullable Object... arguments) {
        if (logger.isDebugEnabled()) {
            write(DEBUG_INT, logger::debug, format, arguments);
        }
    }

    public void info(String format, @Nullable Object... arguments) {
        if (logger.isInfoEnabled()) {
            write(INFO_INT, logger::info, format, arguments);
        }
    }

    public void warn(String format, @Nullable Object... arguments) {
        if (logger.isWarnEnabled()) {
            write(WARN_INT, logger::warn, format, arguments);
        }
    }

    public void error(String format, @Nullable Object... arguments) {
        if (logger.isErrorEnabled()) {
            write(ERROR_INT, logger::error, format, arguments);
        }
    }

    private void write(
            int level, BiConsumer<String, @Nullable Throwable> plain, String format, @Nullable Object[] arguments) {
        FormattingTuple message = MessageFormatter.arrayFormat(format, arguments);
        String line = Quoting.line(String.valueOf(message.getMessage()));
        Throwable failure = message.getThrowable();
        if (failure != null) {
            failure = printable(failure, Collections.newSetFromMap(new IdentityHashMap<>()));
        }
        if (logger instanceof LocationAwareLogger located) { // so that layouts show the caller, not this class
            located.log(null, Log.class.getName(), level, line, null, failure);
        } else {
            plain.accept(line, failure);
        }
    }

    /** The failure itself, or a copy if its stack trace would show a message that needs escaping. */
    private static Throwable printable(Throwable failure, Set<Throwable> enclosing) {
        enclosing.add(failure); // causes can form a cycle
        // Backends print one text or the other. An indented line, as in Jackson's messages, cannot pass for a new one.
        String text = (failure.toString() + failure.getMessage()).replaceAll("\r?\n[ \t]+", " ");
        boolean isPrintable = Quoting.line(text).equals(text);
        Throwable copy = new Escaped(failure);
        Throwable cause = failure.getCause();
        if (cause != null && !enclosing.contains(cause)) {
            copy.initCause(printable(cause, enclosing));
            isPrintable &= !(copy.getCause() instanceof Escaped);
        }
        for (Throwable suppressed : failure.getSuppressed()) {
            if (!enclosing.contains(suppressed)) {
                Throwable shown = printable(suppressed, enclosing);
                copy.addSuppressed(shown);
                isPrintable &= !(shown instanceof Escaped);
            }
        }
        enclosing.remove(failure);
        return isPrintable ? failure : copy;
    }

    /** Shows the type, the escaped message and the stack trace of another exception. */
    private static final class Escaped extends Exception {
        private static final long serialVersionUID = 1;

        Escaped(Throwable original) {
            super(Quoting.line(original.toString()));
            setStackTrace(original.getStackTrace());
        }
    }
}
