package io.raftkit.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.UnsavableText;
import io.raftkit.model.NodeId;
import io.raftkit.server.RaftServer;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page of a {@link RaftServer} with another state machine and other ids than the example's, in Chromium. */
@Tag("full")
class ServerPageIT {
    private static final List<String> IDS = List.of("counter-0.eu_west", "counter-1.eu_west", "n3");

    private final List<RaftServer> servers = new ArrayList<>();

    @BeforeEach
    void startServers(@TempDir Path directory) {
        assumeTrue(
                Browser.isInstalled(),
                "skipped, because Debian's chromium and chromium-driver are not installed: .ci/run installs them");
        String[] members = IDS.stream()
                .map(id -> id + "=127.0.0.1:" + LoopbackPorts.next())
                .toArray(String[]::new);
        for (String id : IDS) {
            servers.add(RaftServer.builder()
                    .id(id)
                    .members(members)
                    .directory(directory.resolve(id))
                    .stateMachine(new UnsavableText())
                    .http("127.0.0.1:" + LoopbackPorts.next())
                    .start());
        }
    }

    @AfterEach
    void stopServers() {
        servers.forEach(RaftServer::close);
    }

    /** A data attribute of each card, separated by commas. */
    private static String cards(Browser browser, String attribute) {
        return browser.read(
                        "[...document.querySelectorAll('article')].map(each => each.dataset." + attribute + ").join()")
                .asString();
    }

    @Test
    void thePageFollowsARemovalAProblemAndTheEndOfItsServer() throws Exception {
        try (Browser browser = Browser.start(1200, 900, false)) {
            browser.open("http://" + servers.get(0).httpAddress().orElseThrow() + "/ui");
            Eventually.holds("a leader", () -> cards(browser, "role").contains("leader"));
            assertThat(cards(browser, "node")).isEqualTo(String.join(",", IDS));
            assertThat(browser.read("document.getElementById('legend').innerText")
                            .asString())
                    .contains("learner", "not committed");

            Eventually.holds("a failed snapshot", servers.get(1).node().snapshot()::isCompletedExceptionally);
            Eventually.holds(
                    "the risk",
                    () -> browser.read("document.querySelector('.risk.alarm')?.innerText")
                            .asString()
                            .contains(UnsavableText.CAUSE));
            awaitVerdict(browser, "the cluster tolerates 1 more failure");
            browser.screenshot(Path.of("target", "server-page-risk.png"));

            Eventually.holds("the removal", this::removeThird);
            Eventually.holds("two cards", () -> cards(browser, "node").equals(IDS.get(0) + "," + IDS.get(1)));
            assertThat(browser.read("nodes.length").asInt()).as("lanes").isEqualTo(2);

            servers.get(1).close();
            Eventually.holds("the cause", () -> cards(browser, "cause").equals("no_leader,"));
            awaitVerdict(browser, "the cluster has no healthy majority");
            browser.screenshot(Path.of("target", "server-page-problem.png"));

            servers.get(0).close();
            Eventually.holds("grey cards", () -> cards(browser, "role").equals("unknown,unknown"));
            browser.screenshot(Path.of("target", "server-page-gone.png"));
        }
    }

    /** False if a change of the leader, or a member that has not joined yet, came in between. */
    private boolean removeThird() {
        NodeId third = NodeId.of(IDS.get(2));
        var administration = servers.get(0).node().administration();
        return administration
                .changeMembers(now -> now.concerns(third) ? now.without(third) : now)
                .handle((index, failure) -> failure == null)
                .join();
    }

    private static void awaitVerdict(Browser browser, String text) {
        Eventually.holds(
                text,
                () -> browser.read("document.getElementById('verdict').textContent")
                        .asString()
                        .equals(text));
    }
}
