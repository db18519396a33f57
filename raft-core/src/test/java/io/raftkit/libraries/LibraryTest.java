package io.raftkit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class LibraryTest {
    @Test
    void missingClassNamesItsLibraryWithTheVersionsFoundAndNeeded() {
        assertThat(Library.explain(new NoClassDefFoundError("com/google/protobuf/GeneratedMessageV3")))
                .get()
                .asString()
                .containsPattern("^protobuf-java does not fit: found protobuf-java \\d+\\.\\d+")
                .contains("RaftKit needs protobuf-java 3.25 to 4.37", "GeneratedMessageV3");
    }

    @Test
    void missingMethodIsFoundAmongTheCauses() {
        Error missing = new NoSuchMethodError("'java.lang.Object dagger.internal.DoubleCheck.provider()'");

        assertThat(Library.explain(new IllegalStateException(missing)))
                .get()
                .asString()
                .startsWith("Dagger does not fit: found dagger 2.");
    }

    @Test
    void absentLibraryIsReportedAsAbsent() {
        assertThat(Library.explain(new NoClassDefFoundError("kotlin/Unit")))
                .get()
                .asString()
                .contains("found no kotlin-stdlib;");
    }

    @Test
    void failedInitializationNamesTheLibraryThatThrew() {
        RuntimeException refusal = new IllegalStateException("too old");
        refusal.setStackTrace(
                new StackTraceElement[] {new StackTraceElement("com.google.protobuf.RuntimeVersion", "check", "", 1)});

        assertThat(Library.explain(new ExceptionInInitializerError(refusal)))
                .get()
                .asString()
                .startsWith("protobuf-java does not fit");
    }

    @Test
    void otherFailuresBlameNoLibrary() {
        assertThat(Library.explain(new IOException("io.netty.Channel is closed")))
                .isEmpty();
        assertThat(Library.explain(new NoClassDefFoundError("com/example/dagger/App")))
                .isEmpty();
    }

    @Test
    void versionComesFromTheNameOfTheInnermostJar() {
        Jar jar = new Jar("netty-common", "io.netty.util.AttributeKey");

        assertThat(jar.describe("jar:nested:/app-1.jar/!BOOT-INF/lib/netty-common-4.1.9.Final.jar!/"))
                .isEqualTo("netty-common 4.1.9.Final");
        assertThat(jar.describe("jar:file:/app-1.jar!/"))
                .isEqualTo("netty-common of unknown version in jar:file:/app-1.jar!/");
    }
}
