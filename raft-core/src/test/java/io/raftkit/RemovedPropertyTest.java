package io.raftkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("sets a system property")
class RemovedPropertyTest {
    private static final String PROPERTY = "io.raftkit.patientEvents";

    @AfterEach
    void clearProperty() {
        System.clearProperty(PROPERTY);
    }

    @Test
    void neitherANodeNorAHostIgnoresIt() {
        System.setProperty(PROPERTY, "true");

        assertThatThrownBy(RaftNode.builder()::build).hasMessageContainingAll(PROPERTY, "remove it");
        assertThatThrownBy(RaftHost.builder()::start).hasMessageContainingAll(PROPERTY, "remove it");
    }
}
