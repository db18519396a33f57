package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Endpoint;
import io.raftkit.server.Backups;
import io.raftkit.server.RaftServer;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;

/** The answer of {@code POST /backup}, saved as a file. */
final class HttpBackupSample implements Sample {
    @Override
    public void write(Path directory) throws Exception {
        String address = "127.0.0.1:" + LoopbackPorts.next();
        try (RaftServer server =
                Ledger.server(directory.resolve("source")).http(address).start()) {
            Ledger.send(Nodes.serving(server.node()), 0, 25);
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + "/backup"))
                    .POST(HttpRequest.BodyPublishers.noBody())
                    .build();
            HttpResponse<Path> answer = HttpClient.newHttpClient()
                    .send(request, HttpResponse.BodyHandlers.ofFile(directory.resolve("answer.raft")));
            assertThat(answer.statusCode()).isEqualTo(200);
        }
    }

    @Override
    public void check(Path directory) throws Exception {
        Path restored = directory.resolve("restored");
        Backups.restore(directory.resolve("answer.raft"), restored, Endpoint.parse(Nodes.SELF), (done, total) -> {});
        Ledger.assertServes(Ledger.server(restored), 25);
    }
}
