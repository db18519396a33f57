package io.raftkit.examples.demo;

import io.raftkit.fixtures.Eventually;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Chromium without a window, steered by Debian's {@code chromedriver} (W3C WebDriver). */
final class Browser implements AutoCloseable {
    private static final Path DRIVER = Path.of("/usr/bin/chromedriver");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient client = HttpClient.newHttpClient();
    private final String address;
    private final Process driver;
    private String session = "";

    private Browser(int port) throws IOException {
        address = "http://127.0.0.1:" + port;
        driver = new ProcessBuilder(DRIVER.toString(), "--port=" + port)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    static boolean isInstalled() {
        return Files.isExecutable(DRIVER);
    }

    /** Starts a browser with a screen of this size. */
    static Browser start(int width, int height, boolean isDark) throws IOException {
        Browser browser = new Browser(LoopbackPorts.next());
        List<String> arguments = List.of(
                "--headless=new",
                "--no-sandbox", // containers run tests as root
                "--disable-dev-shm-usage",
                "--disable-background-networking",
                "--disable-component-update",
                "--blink-settings=preferredColorScheme=" + (isDark ? 0 : 1));
        // A window has at least 500 pixels, the screen of a device may have fewer.
        Map<String, Object> device =
                Map.of("deviceMetrics", Map.of("width", width, "height", height, "pixelRatio", 1, "touch", false));
        Map<String, Object> options = Map.of("args", arguments, "mobileEmulation", device);
        Map<String, Object> wanted = Map.of("alwaysMatch", Map.of("goog:chromeOptions", options));
        Eventually.holds("chromedriver", browser::isReady);
        browser.session = browser.send("POST", "/session", Map.of("capabilities", wanted))
                .get("sessionId")
                .asString();
        return browser;
    }

    void open(String url) {
        send("POST", "/session/" + session + "/url", Map.of("url", url));
    }

    /** Clicks the element in the middle, as a person would. */
    void click(String selector) {
        send("POST", element(selector) + "/click", Map.of());
    }

    /** Presses a key while the element has the focus. */
    void press(String selector, String key) {
        send("POST", element(selector) + "/value", Map.of("text", key));
    }

    private String element(String selector) {
        JsonNode found =
                send("POST", "/session/" + session + "/element", Map.of("using", "css selector", "value", selector));
        return "/session/" + session + "/element/" + found.iterator().next().asString();
    }

    /** The value of a JavaScript expression. */
    JsonNode read(String expression) {
        return send(
                "POST",
                "/session/" + session + "/execute/sync",
                Map.of("script", "return " + expression, "args", List.of()));
    }

    void screenshot(Path file) throws IOException {
        String image =
                send("GET", "/session/" + session + "/screenshot", Map.of()).asString();
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.write(file, Base64.getDecoder().decode(image));
    }

    private boolean isReady() {
        try {
            return send("GET", "/status", Map.of()).get("ready").asBoolean();
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof ConnectException) {
                return false; // it has not opened its port yet
            }
            throw e;
        }
    }

    private JsonNode send(String method, String path, Map<String, Object> body) {
        try {
            HttpRequest request = HttpRequest.newBuilder(URI.create(address + path))
                    .method(
                            method,
                            method.equals("POST")
                                    ? BodyPublishers.ofByteArray(JSON.writeValueAsBytes(body))
                                    : BodyPublishers.noBody())
                    .build();
            var response = client.send(request, BodyHandlers.ofString());
            if (response.statusCode() != 200) {
                throw new IllegalStateException(method + " " + path + ": " + response.body());
            }
            return JSON.readTree(response.body()).get("value");
        } catch (IOException e) {
            throw new UncheckedIOException("chromedriver does not answer", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    @Override
    public void close() {
        try {
            if (!session.isEmpty()) {
                send("DELETE", "/session/" + session, Map.of());
            }
        } finally {
            driver.destroy();
        }
    }
}
