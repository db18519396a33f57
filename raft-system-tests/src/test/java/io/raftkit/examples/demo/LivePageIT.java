package io.raftkit.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.examples.Jvm;
import io.raftkit.examples.Main;
import io.raftkit.fixtures.Eventually;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page of {@code demo --ui} in Chromium. Leaves screenshots in {@code target}, for people to look at. */
@Tag("full")
class LivePageIT {
    private final int port = LoopbackPorts.next();

    @TempDir
    private Path directory;

    private @Nullable Process demo;

    @BeforeEach
    void startDemo() throws IOException {
        assumeTrue(
                Browser.isInstalled(),
                "skipped, because Debian's chromium and chromium-driver are not installed: .ci/run installs them");
        File output = directory.resolve("output").toFile();
        List<String> command = Jvm.command(Main.class);
        command.addAll(List.of("demo", "--ui", "--port=" + port, "--dir=" + directory.resolve("data")));
        demo = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output)
                .start();
        Eventually.holds("the demo", () -> Files.readString(output.toPath()).contains("/ui"));
    }

    @AfterEach
    void stopDemo() throws InterruptedException {
        if (demo != null) {
            demo.destroy();
            demo.waitFor();
        }
    }

    private String url() {
        return "http://localhost:" + port + "/ui";
    }

    private static String leader(Browser browser) {
        return Eventually.returns("a leader", () -> {
            String id = browser.read("document.querySelector('[data-role=leader]')?.dataset.node ?? ''")
                    .asString();
            return id.isEmpty() ? Optional.empty() : Optional.of(id);
        });
    }

    private static long committed(Browser browser, String id) {
        return browser.read("Number(document.querySelector('[data-node=" + id + "]').dataset.committed)")
                .asLong();
    }

    private static String role(Browser browser, String id) {
        return browser.read("document.querySelector('[data-node=" + id + "]').dataset.role")
                .asString();
    }

    @Test
    void aClickCrashesTheLeaderAndAnotherOneCatchesUpAfterItsRestart() throws Exception {
        try (Browser browser = Browser.start(1200, 900, false)) {
            browser.open(url());
            String first = leader(browser);
            browser.click("[data-node=" + first + "] .power");
            Eventually.holds(
                    "the end of the first leader", () -> role(browser, first).equals("down"));
            String second = leader(browser);
            assertThat(second).isNotEqualTo(first);
            long atRestart = committed(browser, second);

            browser.click("[data-node=" + first + "] .power");
            Eventually.holds("the log of the first leader", () -> committed(browser, first) > atRestart);
            Eventually.holds(
                    "times by stage",
                    () -> browser.read("document.querySelectorAll('#stages .bar').length")
                                    .asInt()
                            == 5);
            browser.screenshot(Path.of("target", "live-page.png"));

            browser.click("[data-node=" + second + "] .cut");
            Eventually.holds("a leader on the other side", () -> {
                String id = leader(browser);
                return !id.equals(second) && !role(browser, second).equals("leader");
            });
            browser.click("[data-node=" + second + "] .cut");
            long atHealing = committed(browser, leader(browser));
            Eventually.holds("the log of the second leader", () -> committed(browser, second) > atHealing);
        }
    }

    @Test
    void thePageFitsATelephoneInDarkMode() throws Exception {
        try (Browser browser = Browser.start(400, 900, true)) {
            browser.open(url());
            leader(browser);
            Eventually.holds(
                    "a rate",
                    () -> browser.read("/^[0-9]/.test(document.getElementById('rate').textContent)")
                            .asBoolean());
            browser.screenshot(Path.of("target", "live-page-small-dark.png"));

            assertThat(browser.read("document.documentElement.scrollWidth <= innerWidth")
                            .asBoolean())
                    .as("nothing is wider than the window")
                    .isTrue();
            assertThat(browser.read("getComputedStyle(document.body).backgroundColor")
                            .asString())
                    .isEqualTo("rgb(18, 21, 24)");
        }
    }

    @Test
    void theKeyboardReachesEveryButton() throws Exception {
        try (Browser browser = Browser.start(1200, 900, false)) {
            browser.open(url());
            String leader = leader(browser);
            String focusable = "[...document.querySelectorAll('button')].filter(each => each.offsetParent)"
                    + ".every(each => each.tabIndex === 0 && each.textContent)";
            assertThat(browser.read(focusable).asBoolean()).isTrue();
            browser.press("[data-node=" + leader + "] .power", "\uE007"); // Enter
            Eventually.holds(
                    "the end of the leader", () -> role(browser, leader).equals("down"));
        }
    }
}
