package io.raftkit.examples.dagger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dagger.BindsInstance;
import dagger.Component;
import io.raftkit.NodeOptions;
import io.raftkit.RaftModule;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Eventually;
import io.raftkit.memory.MemoryLogModule;
import io.raftkit.memory.MemorySnapshotModule;
import io.raftkit.memory.MemoryTransportModule;
import io.raftkit.model.NodeId;
import jakarta.inject.Singleton;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@link KeyValueApp} with the other modules that its comments name, and with settings of the builder. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("full")
class SwappedModulesIT {
    @Singleton
    @Component(
            modules = {
                RaftModule.class,
                MemoryLogModule.class,
                MemorySnapshotModule.class,
                MemoryTransportModule.class,
                KeyValueModule.class
            })
    interface InMemory {
        RaftNode node();

        @Component.Factory
        interface Factory {
            InMemory create(@BindsInstance NodeOptions options);
        }
    }

    private static RaftNode build(NodeOptions options) {
        return DaggerSwappedModulesIT_InMemory.factory().create(options).node();
    }

    @Test
    void nodeJoinsAndBothDeclareTheirApplicationVersion() {
        NodeOptions first = NodeOptions.of("n1", "n1=memory:1").with(node -> node.applicationVersion(3));
        NodeOptions second = NodeOptions.join("n2=memory:2", "n1=memory:1")
                .with(node -> node.applicationVersion(1))
                .with(node -> node.applicationVersion(3).nonBlocking());

        try (RaftNode n1 = build(first).start();
                RaftNode n2 = build(second).start()) {
            Eventually.holds("n2 to vote", () -> n2.status().configuration().isVoter(NodeId.of("n2")));
            Eventually.holds(
                    "version 3", () -> n1.status().configuration().levels().application() == 3);
            assertThat(n2.status().configuration().voters()).containsExactlyInAnyOrder(n1.id(), n2.id());
        }
    }

    @Test
    void builderChecksTheSettings() {
        NodeOptions options = NodeOptions.of("n1", "n1=memory:1").with(node -> node.members("n2=memory:2"));

        assertThatThrownBy(() -> build(options))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("n1");
    }

    @Test
    void optionsWithoutSettingsAreValues() {
        NodeOptions options = NodeOptions.of("n1", "n1=memory:1");

        assertThat(new NodeOptions(options.id(), options.members(), options.config()))
                .isEqualTo(options);
    }
}
