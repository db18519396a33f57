package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application compiles and runs with either Jackson alone on its class path. */
@Tag("full")
class OneJacksonTest {
    private static final String PROGRAM = """
            import io.raftkit.typed.*;
            import java.time.Instant;
            import java.util.*;

            public class Program implements java.util.concurrent.Callable<String> {
                sealed interface Command {}

                record Wake(Instant at, @Since(2) Optional<String> note) implements Command {}

                public String call() throws Exception {
                    Command command = new Wake(Instant.EPOCH, Optional.of("a"));
                    Codec<Command> standard = JsonCodec.of(Command.class);
                    Codec<Command> own = OWN;
                    Codec<List<Command>> list = JsonCodec.of(new GenericType<List<Command>>() {});
                    Protocol.class.getDeclaredMethods(); // as Spring does with a bean
                    return own.check(standard.encode(command)) + " " + list.decode(list.encode(List.of(command)));
                }
            }
            """;
    private static final String RESULT = "2 [Wake[at=1970-01-01T00:00:00Z, note=Optional[a]]]";

    @TempDir
    Path directory;

    @Test
    void jackson2Alone() throws Exception {
        assertThat(run(
                        "JsonCodec.of(Command.class, new com.fasterxml.jackson.databind.ObjectMapper())",
                        JsonTypeInfo.class,
                        com.fasterxml.jackson.core.JsonParser.class,
                        com.fasterxml.jackson.databind.ObjectMapper.class))
                .isEqualTo(RESULT);
    }

    @Test
    void jackson3Alone() throws Exception {
        assertThat(run(
                        "Jackson3Codec.of(Command.class, new tools.jackson.databind.json.JsonMapper())",
                        JsonTypeInfo.class,
                        tools.jackson.core.JsonParser.class,
                        tools.jackson.databind.ObjectMapper.class))
                .isEqualTo(RESULT);
    }

    /** Stands for a library that was compiled with Jackson 2. */
    record Library(
            @JsonSerialize(using = ToStringSerializer.class) long cents) {}

    @Test
    void jackson3AloneRefusesAnAnnotationOfTheAbsentJackson2() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> run(
                        "standard; JsonCodec.of(Class.forName(\"" + Library.class.getName() + "\"))",
                        Library.class,
                        JsonTypeInfo.class,
                        tools.jackson.core.JsonParser.class,
                        tools.jackson.databind.ObjectMapper.class))
                .withMessageContaining("has @com.fasterxml.jackson.databind.annotation.JsonSerialize");
    }

    @Test
    void withoutJacksonTheErrorNamesTheDependency() {
        assertThatIllegalStateException().isThrownBy(() -> run("standard")).withMessageContaining("jackson-databind");
    }

    private Object run(String own, Class<?>... libraries) throws Exception {
        List<Path> path = new ArrayList<>(List.of(directory, placeOf(JsonCodec.class)));
        for (Class<?> library : libraries) {
            path.add(placeOf(library));
        }
        Path source = Files.writeString(directory.resolve("Program.java"), PROGRAM.replace("OWN", own));
        String classPath = String.join(
                File.pathSeparator, path.stream().map(Path::toString).toList());
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, errors, errors, "-proc:none", "-cp", classPath, source.toString());
        assertThat(status).as(errors.toString(StandardCharsets.UTF_8)).isZero();

        List<URL> urls = new ArrayList<>();
        for (Path each : path) {
            urls.add(each.toUri().toURL());
        }
        try (URLClassLoader loader =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            return ((Callable<?>) loader.loadClass("Program").getConstructor().newInstance()).call();
        }
    }

    private static Path placeOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }
}
