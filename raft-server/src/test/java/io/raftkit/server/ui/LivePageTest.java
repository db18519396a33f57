package io.raftkit.server.ui;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.http.RequestHandler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LivePageTest {
    private final LivePage page = new LivePage(new OneNode(), new Others());

    private static final class OneNode implements LiveNodes {
        @Override
        public List<String> ids() {
            return List.of("1");
        }

        @Override
        public Configuration configuration() {
            return new Configuration(ClusterId.NONE, List.of());
        }

        @Override
        public boolean canControl() {
            return false;
        }

        @Override
        public CompletableFuture<HttpResponse> view(String id, HttpRequest request) {
            return completedFuture(HttpResponse.text("node " + id));
        }

        @Override
        public CompletableFuture<HttpResponse> control(String id, String action) {
            return completedFuture(HttpResponse.text(action + " " + id));
        }
    }

    private static final class Others implements RequestHandler {
        @Override
        public CompletableFuture<HttpResponse> route(HttpRequest request) {
            return completedFuture(HttpResponse.text("other"));
        }

        @Override
        public int maxValueBytes() {
            return 1;
        }
    }

    private HttpResponse send(String method, String path) {
        return page.route(new HttpRequest(method, path, null, Bytes.EMPTY)).join();
    }

    @Test
    void thePageLoadsNothingFromElsewhereAndAddsTextOnly() {
        HttpResponse response = send("GET", "/ui");
        assertThat(response.headers().get("Content-Security-Policy")).startsWith("default-src 'none'");
        assertThat(response.body().toUtf8())
                .contains("drawLife")
                .doesNotContain("innerHTML", "insertAdjacentHTML", "document.write", "http://", "https://");
    }

    @Test
    void otherPathsAndPairsWhoseKeyBeginsAlikeAreLeftToTheServer() {
        assertThat(send("GET", "/").body().toUtf8()).isEqualTo("other");
        assertThat(send("POST", "/ui=a").body().toUtf8()).isEqualTo("other");
        assertThat(send("POST", "/ui/nodes/1=a").body().toUtf8()).isEqualTo("other");
        assertThat(send("GET", "/uinodes").body().toUtf8()).isEqualTo("other");
    }

    @Test
    void aNodeIsShownAndCannotBeControlledHere() {
        assertThat(send("GET", "/ui/nodes").body().toUtf8()).contains("\"nodes\":[\"1\"]", "\"canControl\":false");
        assertThat(send("GET", "/ui/nodes/1").body().toUtf8()).isEqualTo("node 1");
        assertThat(send("POST", "/ui/nodes/1/crash").status()).isEqualTo(404);
        assertThat(send("POST", "/ui/nodes/1").status()).isEqualTo(405);
        assertThat(send("POST", "/ui").status()).isEqualTo(405);
    }
}
