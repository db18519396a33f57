package io.raftkit.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.EntryType;
import org.junit.jupiter.api.Test;

class RehearsalTest {
    @Test
    void secondLeaderAppendsTheCommandOfEachCore() {
        assertThat(new Rehearsal().run())
                .filteredOn(entry -> entry.type() == EntryType.COMMAND)
                .hasSize(3)
                .allMatch(entry -> entry.term() == 3); // term 1 has the first configuration
    }
}
