package io.raftkit.typed.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TreeTest {
    @Test
    void outlineDoesNotGrowWithTheNumberOfEntries() throws JsonFailure {
        String json = IntStream.range(0, 1000)
                .mapToObj(i -> "\"key" + i + "\":{\"sum\":" + i + "}")
                .collect(Collectors.joining(",", "{", "}"));

        Tree outline = Jackson2Mapper.standard(Object.class).parse(Bytes.utf8(json), new Tree.Outline(Set.of("sum")));

        assertThat(outline.children())
                .map(entry -> entry.children().get(0).isEmpty())
                .containsExactly(true, false);
    }
}
