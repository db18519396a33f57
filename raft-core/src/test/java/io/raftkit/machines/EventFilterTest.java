package io.raftkit.machines;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventFilterTest {
    @Test
    void decodedFilterAcceptsTheEventsWithOneOfItsPrefixes() {
        Bytes encoded =
                EventFilter.of(List.of(Bytes.utf8("ab"), Bytes.utf8("c"))).encode();
        assertThat(HexFormat.of().formatHex(encoded.toByteArray())).isEqualTo("0000000261620000000163");
        EventFilter filter = EventFilter.decode(encoded);
        assertThat(List.of("", "a", "ab", "abc", "bb", "cab"))
                .filteredOn(event -> filter.accepts(Bytes.utf8(event)))
                .containsExactly("ab", "abc", "cab");
    }

    @Test
    void filterOfMoreThan4KiBAcceptsAll() {
        Bytes prefix = Bytes.wrap(new byte[32]);
        assertThat(EventFilter.of(Collections.nCopies(64, prefix)).isAll()).isFalse();
        assertThat(EventFilter.of(Collections.nCopies(65, prefix)).isAll()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "00", "00000000", "0000000261", "ffffffff61", "7fffffff61", "000000016100"})
    void bytesThatAreNoFilterAcceptAll(String hex) {
        assertThat(EventFilter.decode(Bytes.wrap(HexFormat.of().parseHex(hex)))).isSameAs(EventFilter.ALL);
    }
}
