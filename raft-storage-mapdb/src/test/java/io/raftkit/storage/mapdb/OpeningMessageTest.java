package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OpeningMessageTest {
    @Test
    void namesARangeOnlyIfTheLogHasEntries() {
        assertThat(MapDbLogStore.describeEntries(0, 0)).isEqualTo("no entries");
        assertThat(MapDbLogStore.describeEntries(7, 7)).isEqualTo("no entries after index 7");
        assertThat(MapDbLogStore.describeEntries(7, 9)).isEqualTo("entries 8 to 9");
    }
}
