package io.raftkit.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.BlockingLog;
import io.raftkit.spi.BlockingLogStore;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The contracts find stores that handle a broken connection wrongly. */
class BlindReconnectsTest {
    private static final String OF_LOG = "aBrokenConnectionLosesNoAcknowledgedWrite";
    private static final String OF_SNAPSHOTS = "snapshotsContinueAfterABrokenConnection";

    /** The committed content of a database. */
    private static final class Server extends SmallStoresTest.Table {
        int restarts;
        int claims;
    }

    /** A log whose changes wait in a transaction. It reconnects only when that is safe. */
    static class Careful extends LogStoreContract {
        private final Map<Path, Server> servers = new HashMap<>();

        boolean reconnects(String method, boolean hasChanges, boolean wasClaimed) {
            return !hasChanges && !wasClaimed;
        }

        @Override
        protected LogStore open(Path directory) {
            Session session = new Session(servers.computeIfAbsent(directory, key -> new Server()));
            return new BlockingLogStore((BlockingLog)
                    Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {BlockingLog.class}, session));
        }

        @Override
        protected boolean breakStoreConnection(Path directory) {
            Objects.requireNonNull(servers.get(directory)).restarts++;
            return true;
        }

        private final class Session implements InvocationHandler {
            private final List<Callable<?>> transaction = new ArrayList<>();
            private final Server server;
            private final int claim;
            private int restarts;

            Session(Server server) {
                this.server = server;
                claim = ++server.claims;
                restarts = server.restarts;
            }

            @Override
            public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Exception {
                if (restarts != server.restarts && !method.isDefault()) {
                    if (!reconnects(method.getName(), !transaction.isEmpty(), claim != server.claims)) {
                        throw new IOException("the connection was lost");
                    }
                    restarts = server.restarts;
                    transaction.clear();
                }
                if (method.getReturnType() != void.class) {
                    return method.invoke(server, arguments);
                }
                Object[] copy = method.getName().equals("append")
                        ? new Object[] {List.copyOf((List<?>) arguments[0])}
                        : arguments;
                transaction.add(() -> method.invoke(server, copy));
                if (method.getName().equals("sync")) {
                    for (Callable<?> change : transaction) {
                        change.call();
                    }
                    transaction.clear();
                }
                return null;
            }
        }
    }

    static final class NeverReconnects extends Careful {
        @Override
        boolean reconnects(String method, boolean hasChanges, boolean wasClaimed) {
            return false;
        }
    }

    static final class IgnoresClaims extends Careful {
        @Override
        boolean reconnects(String method, boolean hasChanges, boolean wasClaimed) {
            return !hasChanges;
        }
    }

    static final class BlindInAppend extends Careful {
        @Override
        boolean reconnects(String method, boolean hasChanges, boolean wasClaimed) {
            return method.equals("append");
        }
    }

    static final class BlindInSync extends Careful {
        @Override
        boolean reconnects(String method, boolean hasChanges, boolean wasClaimed) {
            return method.equals("sync");
        }
    }

    static final class BlindInRead extends Careful {
        @Override
        boolean reconnects(String method, boolean hasChanges, boolean wasClaimed) {
            return method.equals("read");
        }
    }

    static final class SnapshotsStayBroken extends BrokenSnapshotStoresTest.AtFewPlaces {
        private boolean isBroken;

        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                OutputStream writeTo(Path file) throws IOException {
                    if (isBroken) {
                        throw new IOException("the connection was lost");
                    }
                    return super.writeTo(file);
                }
            };
        }

        @Override
        protected boolean breakStoreConnection() {
            isBroken = true;
            return true;
        }
    }

    static final class SnapshotsLosePieces extends BrokenSnapshotStoresTest.AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory);
        }

        @Override
        protected boolean breakStoreConnection() throws IOException {
            for (PlainSnapshotFiles.FileWriter writer : ((PlainSnapshotFiles) opened).writers) {
                Files.write(writer.file, new byte[0]);
            }
            return true;
        }
    }

    static final class SnapshotsIgnoreClaims extends BrokenSnapshotStoresTest.AtFewPlaces {
        @Override
        protected SnapshotStore open(Path directory) throws IOException {
            return new PlainSnapshotFiles(directory) {
                @Override
                public void claim(GroupId group, NodeId node) {}
            };
        }

        @Override
        protected boolean breakStoreConnection() {
            return true;
        }
    }

    static Stream<Arguments> wrongOnes() {
        return Stream.of(
                Arguments.of(IgnoresClaims.class, OF_LOG, "a vote for n3 in the same term"),
                Arguments.of(BlindInAppend.class, OF_LOG, "broke before append()"),
                Arguments.of(BlindInSync.class, OF_LOG, "broke before sync()"),
                Arguments.of(BlindInRead.class, OF_LOG, "read() was called next"),
                Arguments.of(SnapshotsStayBroken.class, OF_SNAPSHOTS, "a snapshot store reconnects"),
                Arguments.of(SnapshotsLosePieces.class, OF_SNAPSHOTS, "a part of the snapshot was lost"),
                Arguments.of(SnapshotsIgnoreClaims.class, OF_SNAPSHOTS, "another process has claimed"));
    }

    @ParameterizedTest
    @MethodSource("wrongOnes")
    void aWrongStoreFails(Class<?> contract, String check, String finding) {
        assertThat(ContractRun.of(contract, check).complaints())
                .singleElement()
                .asString()
                .contains(finding);
    }

    @ParameterizedTest
    @ValueSource(classes = {Careful.class, NeverReconnects.class})
    void aLogMayReconnectSafelyOrFail(Class<?> contract) {
        assertThat(ContractRun.of(contract, OF_LOG)).isEqualTo(new ContractRun(1, List.of()));
        assertThat(ContractRun.gapsOf(contract, OF_LOG)).doesNotContain("connection");
    }

    @Test
    void aMissingHookIsReportedAsNotChecked() {
        assertThat(ContractRun.gapsOf(MemoryLogStoreContractTest.class, OF_LOG)).contains("breakStoreConnection()");
        assertThat(ContractRun.gapsOf(MemorySnapshotStoreContractTest.class, OF_SNAPSHOTS))
                .contains("breakStoreConnection()");
    }
}
