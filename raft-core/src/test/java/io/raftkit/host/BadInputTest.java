package io.raftkit.host;

import static io.raftkit.fixtures.VirtualHosts.endpoints;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftHost;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.model.GroupId;
import io.raftkit.model.HostLimits;
import io.raftkit.model.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BadInputTest {
    private final VirtualHosts hosts = new VirtualHosts();
    private final RaftHost host = hosts.start("n1", group -> group.stateMachine(new Text()));

    @ParameterizedTest
    @ValueSource(strings = {".", "..", "orders.", "nul", "COM1.x", "a/b", "a:b", ""})
    void nameMustBeAFileName(String name) {
        assertThatThrownBy(() -> host.group(name))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'" + name + "'");
    }

    @Test
    void unknownGroupIsNamed() {
        assertThatThrownBy(() -> host.remove(GroupId.of("a"))).hasMessage("host n1 has no replica of group a");
        assertThatThrownBy(() -> host.group("a").start())
                .hasMessage("host n1 has no replica of group a: set members(..) or join(..) to create one");
    }

    @Test
    void secondStartLeavesTheGroupRunning() {
        hosts.create("a", "n1");

        assertThatThrownBy(() -> hosts.create("a", "n1")).hasMessageStartingWith("group a already runs on host n1");

        hosts.write("a", "x");
    }

    @Test
    void refusedGroupLeavesNoReplica() {
        Text used = new Text();
        host.group("a").members(endpoints("n1")).stateMachine(used).start();

        assertThatThrownBy(() -> host.group("b").members(endpoints("n2")).start())
                .hasMessage("host n1 is not among the members [n2=n2:7000] of group b");
        assertThatThrownBy(() -> host.group("b").members(endpoints("n1", "n1")).start())
                .hasMessageContaining("of group b is named twice");
        assertThatThrownBy(() -> host.group("b")
                        .members(endpoints("n1"))
                        .stateMachine(used)
                        .start())
                .hasMessageContaining("n1/b");
        assertThatThrownBy(() -> host.group("b")
                        .members(endpoints("n1"))
                        .stateMachine(directory -> new Text())
                        .start())
                .hasMessage("group b needs a directory, but host n1 has none: set directory(..)");

        assertThat(host.stored()).containsExactly(GroupId.of("a"));
        hosts.create("b", "n1");
    }

    @Test
    void groupInTheSharedLogRefusesALogOfItsOwn() {
        hosts.create("a", "n1");
        hosts.write("a", "x");
        hosts.node("n1", "a").close();

        assertThatThrownBy(() -> host.group("a").log(new MemoryLogStore()).start())
                .hasMessageStartingWith("group a is stored in the shared log of host n1");

        host.group("a").start();
        assertThat(hosts.read("n1", "a")).isEqualTo("x");
    }

    @Test
    void groupsBeyondTheLimitAreRefused() {
        RaftHost small = hosts.start(hosts.builder("n2")
                .limits(HostLimits.builder().maxGroups(2).build())
                .groups(group -> group.stateMachine(new Text())));
        hosts.create("a", "n2");
        hosts.create("b", "n2");
        hosts.node("n2", "b").close();

        assertThatThrownBy(() -> hosts.create("c", "n2"))
                .hasMessageStartingWith("host n2 cannot create group c: it has reached its limit of 2 groups");

        small.group("b").start();
        small.remove(GroupId.of("a"));
        hosts.create("c", "n2");
    }

    @Test
    void logOfAnotherHostIsRefused() {
        host.close();

        assertThatThrownBy(() -> hosts.builder("n2").log(hosts.log("n1")).start())
                .hasMessageContaining("belongs to host n1");
        assertThatThrownBy(() -> host.group("a").start()).hasMessage("host n1 is closed");
    }

    @Test
    void missingSettingIsNamed() {
        var builder = RaftHost.builder().id(NodeId.of("n2"));
        assertThatThrownBy(builder::start).hasMessageContaining("address(..)");
        builder.address("n2:7000").transport(hosts.network.transport(NodeId.of("n2")));
        assertThatThrownBy(builder::start).hasMessageContaining("directory(..) or log(..)");
    }
}
