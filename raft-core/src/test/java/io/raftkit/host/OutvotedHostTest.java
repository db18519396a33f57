package io.raftkit.host;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.Protocol;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A host whose new release is outvoted reports the group as incompatible, which fails its readiness. */
class OutvotedHostTest {
    private static final Protocol<String, String, String> PROTOCOL = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);
    private static final int PRICE = 50;

    private final VirtualHosts hosts = new VirtualHosts();
    private final Set<String> started = new HashSet<>();

    record Revenue(long sum) {}

    private static final class Shop extends DeclaredStateMachine<String, String, String, Revenue> {
        private final transient int price;

        Shop(int price) {
            super(new Revenue(0));
            this.price = price;
        }

        @Override
        public String apply(ApplyContext context, String command) {
            setState(new Revenue(state().sum() + price));
            return query("");
        }

        @Override
        public String query(String any) {
            return String.valueOf(state().sum());
        }
    }

    private void deploy(String id, int version, int price) {
        if (!started.add(id)) {
            hosts.host(id).close();
        }
        hosts.start(
                id,
                group -> group.stateMachine(PROTOCOL.stateMachine(new Shop(price)))
                        .applicationVersion(version)
                        .holdVersion(true));
        hosts.loop.pass(ofSeconds(10));
    }

    @BeforeEach
    void create() {
        List.of("n1", "n2", "n3").forEach(id -> deploy(id, 1, PRICE));
        hosts.create("busy", "n1", "n2", "n3");
        hosts.create("idle", "n1", "n2", "n3");
        hosts.write("busy", "buy");
        hosts.loop.pass(ofSeconds(10));
    }

    private void outvoteN3(int version) {
        deploy("n3", version, PRICE + 10);
        for (int sale = 0; sale < 1000 && !hosts.node("n3", "busy").isOutvoted(); sale++) {
            hosts.write("busy", "buy");
            hosts.loop.pass(ofSeconds(1));
        }
        hosts.await("n3 is outvoted", () -> hosts.node("n3", "busy").isOutvoted());
    }

    private Set<GroupId> incompatible() {
        return hosts.host("n3").incompatible();
    }

    @Test
    void outvotedReleaseStaysIncompatibleAfterARestartUntilItIsRolledBack() {
        outvoteN3(2);
        assertThat(incompatible()).containsExactly(GroupId.of("busy"));
        assertThat(hosts.host("n1").incompatible()).isEmpty();

        deploy("n3", 2, PRICE + 10);
        assertThat(incompatible()).containsExactly(GroupId.of("busy"));

        deploy("n3", 1, PRICE);
        assertThat(incompatible()).isEmpty();
    }

    @Test
    void correctedReleaseIsCompatibleOnceItsStateAgrees() {
        outvoteN3(2);

        deploy("n3", 2, PRICE);

        hosts.await("n3 is compatible", () -> incompatible().isEmpty());
    }

    @Test
    void replicaThatIsNoLongerAMemberDoesNotCount() {
        outvoteN3(2);

        hosts.result(hosts.awaitLeader("busy").administration().changeMembers(now -> now.without(NodeId.of("n3"))));

        hosts.await("n3 is compatible", () -> incompatible().isEmpty());
    }

    @Test
    void divergenceWithinTheActiveVersionLeavesTheHostCompatible() {
        outvoteN3(1);

        assertThat(incompatible()).isEmpty();
    }

    @Test
    void divergenceAfterAllHostsHaveTheHeldVersionLeavesTheHostCompatible() {
        deploy("n1", 2, PRICE);
        deploy("n2", 2, PRICE);

        outvoteN3(2);

        assertThat(hosts.node("n3", "busy").status().configuration().levels().application())
                .isEqualTo(1);
        assertThat(incompatible()).isEmpty();
    }
}
