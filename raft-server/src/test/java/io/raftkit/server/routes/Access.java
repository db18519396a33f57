package io.raftkit.server.routes;

import io.raftkit.client.access.AccessPolicy;
import io.raftkit.client.access.Role;
import io.raftkit.model.NodeId;
import io.raftkit.server.setup.Addresses;
import io.raftkit.server.setup.Spelling;
import io.raftkit.server.setup.TokenFile;
import io.raftkit.transport.netty.HostPort;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates the {@link HttpAuthorizer} of a test. */
public final class Access {
    private Access() {}

    /** Allows every request. */
    public static HttpAuthorizer open() {
        return read(null, null, new HostPort(Addresses.LOOPBACK, 1), true);
    }

    /** The rules with the present tokens of these files. */
    public static HttpAuthorizer read(@Nullable Path admin, @Nullable Path client, HostPort http, boolean isOpen) {
        Map<Role, Supplier<List<String>>> files = new EnumMap<>(Role.class);
        if (admin != null) {
            files.put(Role.ADMINISTER, new TokenFile("adminTokenFile", admin)::tokens);
        }
        if (client != null) {
            files.put(Role.WRITE, new TokenFile("clientTokenFile", client)::tokens);
        }
        return new HttpAuthorizer(
                new AccessPolicy(NodeId.of("1"), files, null),
                http,
                new HttpAuthorizer.Options(false, isOpen),
                Spelling.FLAGS);
    }
}
