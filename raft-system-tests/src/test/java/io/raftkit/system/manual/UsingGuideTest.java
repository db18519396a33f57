package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.spi.NodeListener;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table of events in {@code docs/guides/USING.md} is complete. */
class UsingGuideTest {
    private static final Pattern NAME = Pattern.compile("`(\\w+)`");

    @Test
    void tableNamesEveryEventOfAListener() throws IOException {
        List<String> printed = Files.readAllLines(Path.of("../docs/guides/USING.md")).stream()
                .dropWhile(line -> !line.equals("| method | event |"))
                .takeWhile(line -> line.startsWith("|"))
                .flatMap(row -> NAME.matcher(row.split("\\|", -1)[1]).results())
                .map(name -> name.group(1))
                .toList();

        assertThat(printed)
                .containsExactlyInAnyOrderElementsOf(Stream.of(NodeListener.class.getMethods())
                        .map(Method::getName)
                        .toList());
    }
}
