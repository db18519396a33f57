package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.ReadTimeoutException;
import io.raftkit.error.ResultTooLongException;
import io.raftkit.error.UndecidedException;
import io.raftkit.error.UnreachableException;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The exceptions of blocking calls. */
class FailuresTest {
    static List<RuntimeException> failures() {
        return List.of(
                new NotLeaderException(NodeId.of("a"), NodeId.of("b")),
                new OverloadedException("full", true),
                new ReadTimeoutException("late", true),
                new ResultTooLongException("long", 7),
                new UndecidedException("open", Bytes.utf8("handle")),
                new NodeStoppedException("stopped", new IOException("disk")),
                new UnreachableException("gone"),
                new IllegalStateException("closed"),
                new IllegalArgumentException("undecodable", new IOException("syntax")));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void callerGetsACopyWithItsFrames(RuntimeException shared) throws ReflectiveOperationException {
        shared.addSuppressed(new IOException("while closing"));
        StackTraceElement[] origin = shared.getStackTrace();

        Throwable thrown = catchThrowable(() -> Failures.await(CompletableFuture.failedFuture(shared)));

        assertThat(thrown.getStackTrace())
                .startsWith(origin)
                .anyMatch(frame -> frame.getMethodName().equals("callerGetsACopyWithItsFrames"));
        assertThat(thrown).hasSameClassAs(shared).hasMessage(shared.getMessage());
        assertThat(thrown.getCause()).isSameAs(shared.getCause());
        assertThat(thrown.getSuppressed()).hasSize(1).isEqualTo(shared.getSuppressed());
        for (Method getter : shared.getClass().getMethods()) {
            if (getter.getDeclaringClass().getName().startsWith("io.raftkit.")) {
                assertThat(getter.invoke(thrown)).isEqualTo(getter.invoke(shared));
            }
        }
        assertThat(shared.getStackTrace()).isEqualTo(origin);
    }

    @Test
    void subclassFromACodecIsThrownUnchanged() {
        RuntimeException own = new NumberFormatException("no number");
        StackTraceElement[] origin = own.getStackTrace();
        assertThatThrownBy(() -> Failures.await(CompletableFuture.failedFuture(own)))
                .isSameAs(own);
        assertThat(own.getStackTrace()).isEqualTo(origin);
    }
}
