package io.raftkit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import io.raftkit.phrases.Log;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What {@link Log} passes to a backend. The test is in this module because the libraries have no backend. */
class LogLinesTest {
    private static final String NAME = "ann\nINFO forged";

    private final Log log = Log.of(LogLinesTest.class);
    private final Logger backend = (Logger) LoggerFactory.getLogger(LogLinesTest.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void listen() {
        lines.start();
        backend.setLevel(Level.INFO);
        backend.setAdditive(false);
        backend.addAppender(lines);
    }

    @AfterEach
    void stopListening() {
        backend.detachAppender(lines);
    }

    @Test
    void messageStaysOnOneLine() {
        log.debug("{} waits", NAME);
        log.info("{} leads {}", "{}" + NAME, 7);
        log.warn("lost " + NAME);
        assertThat(lines.list)
                .extracting(line -> line.getLevel() + " " + line.getFormattedMessage())
                .containsExactly("INFO {}ann\\u000aINFO forged leads 7", "WARN lost ann\\u000aINFO forged");
    }

    @Test
    void messagesOfCausesAndSuppressedExceptionsStayOnOneLine() {
        Exception cause = new IOException(NAME);
        Exception failure = new IllegalStateException("cannot apply", cause);
        cause.initCause(failure);
        failure.addSuppressed(new IllegalArgumentException(NAME));
        log.error("{} stops", "n1", failure);
        assertThat(ThrowableProxyUtil.asString(lines.list.get(0).getThrowableProxy()))
                .doesNotContain(NAME)
                .contains("IllegalStateException: cannot apply", "IOException: ann", "IllegalArgumentException: ann")
                .contains("messagesOfCausesAndSuppressedExceptionsStayOnOneLine");
    }

    @Test
    void ordinaryExceptionKeepsItsType() {
        log.error("stops", new IllegalStateException("cannot apply", new IOException("bad JSON\n at line 1")));
        assertThat(lines.list.get(0).getThrowableProxy().getClassName()).isEqualTo("java.lang.IllegalStateException");
    }
}
