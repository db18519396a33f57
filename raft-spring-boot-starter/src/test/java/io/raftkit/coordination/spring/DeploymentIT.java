package io.raftkit.coordination.spring;

import static io.raftkit.coordination.spring.Applications.address;
import static io.raftkit.coordination.spring.Applications.await;
import static io.raftkit.coordination.spring.Applications.isReady;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.coordination.Coordination;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.FileSystemUtils;

/** Instances are rolled out, scaled and recovered without an operator. */
@Tag("full")
@Timeout(60)
class DeploymentIT {
    private final List<String> addresses = List.of(address(), address(), address());
    private final Applications applications = new Applications();

    @TempDir
    Path directory;

    @AfterEach
    void close() {
        applications.close();
    }

    private String endpoint(int number) {
        return "n" + number + "=" + addresses.get(number);
    }

    /** Those after the voters join as observers, like the pods of a StatefulSet. */
    private ConfigurableApplicationContext start(int number, int voters, List<String> more) {
        String first = IntStream.range(0, voters).mapToObj(this::endpoint).collect(Collectors.joining(","));
        List<String> all = new ArrayList<>(more);
        all.addAll(List.of("id=n" + number, "directory=" + directory.resolve("n" + number)));
        all.addAll(List.of(
                "election-timeout=200ms", "settings.heartbeat-interval=40ms", "settings.max-reconnect-delay=50ms"));
        all.addAll(
                number < voters
                        ? List.of("members=" + first)
                        : List.of("join=" + first, "join-as=observer", "address=" + addresses.get(number)));
        return applications.start(Applications.Plain.class, all.toArray(String[]::new));
    }

    private static RaftNode node(ApplicationContext context) {
        return context.getBean(Coordination.class).server().node();
    }

    private static long count(ApplicationContext context) throws InterruptedException {
        await(() -> node(context).health().isReady());
        return context.getBean(Coordination.class).counter("runs").incrementAndGet();
    }

    private List<String> tls() throws Exception {
        X509Bundle all = new CertificateBuilder()
                .ecp256()
                .subject("CN=all")
                .addSanDnsName("n0")
                .addSanDnsName("n1")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Path certificate = Files.writeString(directory.resolve("all.pem"), all.getCertificatePEM());
        return List.of(
                "tls.certificate=" + certificate, "tls.trust=" + certificate, "tls.key=" + all.getPrivateKeyPEM());
    }

    @Test
    void instanceThatIsCutOffIsNotReadyButAnOrderedRestartOfAllWorks() throws Exception {
        var pods = IntStream.range(0, 3)
                .mapToObj(number -> start(number, 3, List.of()))
                .toList();
        count(pods.get(1));
        pods.get(1).close();

        try (var cutOff = start(1, 3, tls())) {
            await(() -> node(cutOff).health().withoutLeader().toMillis() > 2_000);
            assertThat(isReady(cutOff)).isFalse();
        }

        applications.close();
        for (int number = 0; number < 3; number++) {
            var next = start(number, 3, List.of());
            await(() -> isReady(next));
        }
    }

    /** Applies commands only while its gate is open. */
    static final class Gated implements StateMachine {
        static volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

        private final CompletableFuture<Void> own = gate;
        private volatile boolean hasBegun;

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            hasBegun = true;
            own.join();
            return command;
        }

        @Override
        public Bytes query(Bytes query) {
            return query;
        }

        @Override
        public Capture capture() {
            return target -> {};
        }

        @Override
        public void restore(InputStream source) {}
    }

    @Test
    void instanceIsNotReadyUntilItHasAppliedTheLog() throws Exception {
        Gated.gate = CompletableFuture.completedFuture(null);
        var first = applications.start(
                Gated.class, "id=n0", "directory=" + directory.resolve("n0"), "members=" + endpoint(0));
        node(first).whenReady().get();
        try (Session session =
                Session.open(node(first).machine(ClusterLink.APPLICATION)).get()) {
            session.propose(Bytes.utf8("x")).get();
        }
        Gated.gate = new CompletableFuture<>();
        var second = applications.start(
                Gated.class,
                "id=n1",
                "directory=" + directory.resolve("n1"),
                "join=" + endpoint(0),
                "join-as=observer",
                "address=" + addresses.get(1));
        try {
            await(() -> second.getBean(Gated.class).hasBegun);
            assertThat(isReady(second)).isFalse();
        } finally {
            Gated.gate.complete(null);
        }

        await(() -> isReady(second));
    }

    @Test
    void goneInstanceJoinsAgainByItsToken() throws Exception {
        goneInstanceIsRemovedAndJoinsAgainWithAndWithoutItsVolume("token");
    }

    @Tag("soak")
    @ParameterizedTest
    @ValueSource(strings = {"open", "tls"})
    void goneInstanceIsRemovedAndJoinsAgainWithAndWithoutItsVolume(String security) throws Exception {
        List<String> properties = new ArrayList<>(List.of("settings.rejoin=true", "settings.remove-after=500ms"));
        if (security.equals("token")) {
            properties.add(
                    "join-token-file=" + Files.writeString(directory.resolve("token"), "a-token-of-sufficient-length"));
        } else if (security.equals("tls")) {
            properties.addAll(tls());
        }
        RaftNode voter = node(start(0, 1, properties));

        for (int run = 1; run <= 3; run++) {
            await(() -> voter.status().configuration().members().size() == 1);
            if (run == 3) {
                FileSystemUtils.deleteRecursively(directory.resolve("n1"));
            }
            try (var scaled = start(1, 1, properties)) {
                assertThat(count(scaled)).isEqualTo(run);
                await(() -> isReady(scaled));
            }
        }
    }

    @Test
    void clientIsNoLongerLiveOnceItsClusterHasEnded() throws Exception {
        String port = address();
        var client = applications.start(Applications.Plain.class, "servers=n0=" + port, "leadership=main");
        ApplicationAvailability probes = client.getBean(ApplicationAvailability.class);
        var former = start(0, 1, List.of("clients=" + port));
        await(client.getBean(LeaderElection.class)::isLeader);
        former.close();
        assertThat(probes.getLivenessState()).isEqualTo(LivenessState.CORRECT);

        FileSystemUtils.deleteRecursively(directory.resolve("n0"));
        start(0, 1, List.of("clients=" + port));

        await(() -> probes.getLivenessState() == LivenessState.BROKEN);
        assertThat(isReady(client)).isFalse();
    }
}
