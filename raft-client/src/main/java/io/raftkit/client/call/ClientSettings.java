package io.raftkit.client.call;

import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.TlsOptions;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The values of {@link io.raftkit.client.ClientOptions}, which does not show them to other packages. */
public record ClientSettings(
        NodeId name,
        @Nullable TlsOptions tls,
        boolean isPlainTextAllowed,
        Supplier<String> token,
        Duration requestTimeout,
        long maxPendingBytes,
        Callbacks callbacks) {

    /** Where the answers of a client complete their futures. */
    public enum Callbacks {
        OWN_THREAD,
        OWN_THREAD_IF_FEW,
        SHARED_THREADS
    }

    /** A token that cannot block, so that a connection needs no thread to ask for it. */
    public static final class FixedToken implements Supplier<String> {
        private final String token;

        public FixedToken(String token) {
            this.token = token;
        }

        @Override
        public String get() {
            return token;
        }
    }
}
