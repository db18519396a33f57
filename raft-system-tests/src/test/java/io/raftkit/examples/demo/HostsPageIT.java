package io.raftkit.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.UnsavableText;
import io.raftkit.model.GroupId;
import io.raftkit.server.RaftServer;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page of five hosts in Chromium. {@code -Draftkit.groups=1000} makes the screenshots in {@code target} larger. */
@Tag("full")
class HostsPageIT {
    private static final int HOSTS = 5;
    private static final int GROUPS = Integer.getInteger("raftkit.groups", 60);

    private final List<RaftServer> servers = new ArrayList<>();

    @BeforeEach
    void startServers(@TempDir Path directory) {
        assumeTrue(
                Browser.isInstalled(),
                "skipped, because Debian's chromium and chromium-driver are not installed: .ci/run installs them");
        List<String> hosts = IntStream.rangeClosed(1, HOSTS)
                .mapToObj(i -> "n" + i + "=127.0.0.1:" + LoopbackPorts.next())
                .toList();
        for (int i = 1; i <= HOSTS; i++) {
            servers.add(RaftServer.builder()
                    .id("n" + i)
                    .members(hosts.toArray(String[]::new))
                    .directory(directory.resolve("n" + i))
                    .set("segmentBytes", "1MiB")
                    .set("heartbeatInterval", "500ms")
                    .set("electionTimeout", "3s")
                    .groups(group -> group.stateMachine(new UnsavableText()))
                    .http("127.0.0.1:" + LoopbackPorts.next())
                    .start());
        }
        IntStream.range(0, GROUPS).parallel().forEach(group -> {
            int[] places = IntStream.range(group, group + 3)
                    .map(place -> place % HOSTS)
                    .toArray();
            String[] members = IntStream.of(places).mapToObj(hosts::get).toArray(String[]::new);
            IntStream.of(places)
                    .forEach(place -> servers.get(place)
                            .host()
                            .group("orders-" + group)
                            .members(members)
                            .start());
        });
    }

    @AfterEach
    void stopServers() {
        servers.forEach(RaftServer::close);
    }

    /** A data attribute of the selected elements, separated by commas. */
    private static String data(Browser browser, String selector, String attribute) {
        return browser.read("[...document.querySelectorAll('" + selector + "')].map(each => each.dataset." + attribute
                        + ").join()")
                .asString();
    }

    private static String text(Browser browser, String id) {
        return browser.read("document.getElementById('" + id + "').textContent").asString();
    }

    @Test
    void thePageShowsTroubleFirstAndLeadsToAGroupOfOtherHosts() throws Exception {
        try (Browser browser = Browser.start(1200, 900, false)) {
            browser.open("http://" + servers.get(0).httpAddress().orElseThrow() + "/ui");
            Eventually.holds("healthy hosts", () -> text(browser, "summary").equals("no trouble on 5 hosts"));
            assertThat(text(browser, "total").replace(",", "")).isEqualTo(Integer.toString(GROUPS));
            assertThat(data(browser, "#groups tr", "group").split(",", -1)).hasSize(50);
            browser.screenshot(Path.of("target", "hosts-page.png"));

            for (String group : List.of("orders-7", "orders-57")) {
                var _ = servers.get(2)
                        .host()
                        .node(GroupId.of(group))
                        .orElseThrow()
                        .snapshot();
            }
            Eventually.holds(
                    "risks first",
                    () -> data(browser, "#groups tr", "group").startsWith("orders-57,orders-7,")
                            && data(browser, "#hosts .risk", "risk").equals("snapshots_fail"));
            browser.screenshot(Path.of("target", "hosts-page-risk.png"));

            servers.get(4).close();
            servers.get(1).host().node(GroupId.of("orders-55")).orElseThrow().close();
            Eventually.holds(
                    "the trouble", () -> text(browser, "summary").startsWith("n5 is down · 1 replica is in trouble"));
            assertThat(data(browser, "#hosts tr", "state")).endsWith(",down");
            assertThat(data(browser, "#groups tr:has(.bad)", "group")).contains("orders-55");
            Eventually.holds("the verdict", () -> text(browser, "verdict").endsWith("tolerates 0 more failures"));
            browser.screenshot(Path.of("target", "hosts-page-down.png"));

            browser.press("#find", "ders-56"); // on n2, n3 and n4
            Eventually.holds(
                    "the search", () -> data(browser, "#groups tr", "group").matches("orders-56(,orders-56\\d+)*"));
            browser.open(
                    browser.read("document.querySelector('#groups a').href").asString());
            Eventually.holds(
                    "its leader", () -> data(browser, "article", "role").contains("leader"));
            assertThat(data(browser, "article", "node")).isEqualTo("n2,n3,n4");
            Eventually.holds("its verdict", () -> text(browser, "verdict").endsWith("tolerates 1 more failure"));
            browser.screenshot(Path.of("target", "hosts-page-group.png"));
        }
    }
}
