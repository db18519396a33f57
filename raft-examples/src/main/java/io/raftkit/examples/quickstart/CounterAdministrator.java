package io.raftkit.examples.quickstart;

import io.raftkit.client.ClientOptions;
import io.raftkit.client.RaftClient;
import io.raftkit.client.RemoteAdministration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Member;
import io.raftkit.model.Suffrage;
import io.raftkit.transport.netty.TlsOptions;
import java.nio.file.Path;
import java.util.List;

/** Adds a server to the counter. Its arguments are the token, the new member, and the servers. */
public final class CounterAdministrator {
    private CounterAdministrator() {}

    /** Prints the members afterwards. */
    static void main(String[] arguments) {
        TlsOptions tls = TlsOptions.pem(Path.of("admin.crt"), Path.of("admin.key"), Path.of("ca.crt"));
        ClientOptions options = ClientOptions.DEFAULTS.tls("admin", tls).token(arguments[0]);
        Member joining = Member.joining(Endpoint.parse(arguments[1]), Suffrage.LEARNER); // until it has caught up
        List<Endpoint> servers =
                List.of(arguments).stream().skip(2).map(Endpoint::parse).toList();
        try (RaftClient client = RaftClient.connect(options, servers)) {
            RemoteAdministration administration = client.administration();
            administration.changeMembers(now -> now.with(joining)).join();
            IO.println(administration.status().join().configuration().members());
        }
    }
}
