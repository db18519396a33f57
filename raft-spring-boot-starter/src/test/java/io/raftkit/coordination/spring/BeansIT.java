package io.raftkit.coordination.spring;

import static io.raftkit.coordination.spring.Applications.address;
import static io.raftkit.coordination.spring.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftkit.RaftAccess;
import io.raftkit.Session;
import io.raftkit.StateMachines;
import io.raftkit.coordination.Coordination;
import io.raftkit.coordination.LockLostException;
import io.raftkit.coordination.LockUse;
import io.raftkit.coordination.Locks;
import io.raftkit.coordination.spring.Applications.Plain;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.model.TimedCommand;
import io.raftkit.server.RaftServer;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.typed.Codec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.TypedClient;
import io.raftkit.typed.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;

/** The beans of the starter, with a node and without one. */
@Tag("full")
@Timeout(60)
class BeansIT {
    private static final String SHORT_LISTENING = "settings.max-reconnect-delay=50ms";

    private static final Protocol<String, String, String> NOTES = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);

    private final Applications applications = new Applications();
    private final String ownAddress = address();

    @TempDir
    Path directory;

    @AfterEach
    void close() {
        applications.close();
    }

    record Service(TypedClient<String, String, String> notes) {}

    static class Caller {
        @Bean
        Protocol<String, String, String> protocol() {
            return NOTES;
        }

        @Bean
        Service service(TypedClient<String, String, String> notes) {
            return new Service(notes);
        }
    }

    static class Host extends Caller {
        @Bean
        StateMachine notes() {
            return NOTES.stateMachine(new Notes());
        }
    }

    private static final class Notes implements TypedStateMachine<String, String, String> {
        private String text = "";

        @Override
        public String apply(StateMachine.ApplyContext context, String command) {
            text += command;
            return text;
        }

        /** Answers a question. */
        @Override
        public Optional<TimedCommand<String>> nextTimer() {
            return text.endsWith("?") ? Optional.of(new TimedCommand<>(0, "!")) : Optional.empty();
        }

        @Override
        public String query(String query) {
            return text;
        }

        @Override
        public StateMachine.Capture capture() {
            byte[] state = Bytes.utf8(text).toByteArray();
            return target -> target.write(state);
        }

        @Override
        public void restore(InputStream source) throws IOException {
            text = Codec.TEXT.decode(Bytes.wrap(source.readAllBytes()));
        }
    }

    private static String note(ApplicationContext context, String text) {
        return context.getBean(Service.class).notes().propose(text).join();
    }

    @Test
    void contextsInMemoryShareNothingAndIgnoreTheAddressesOfProduction() {
        String[] properties = {
            "in-memory=true", "id=n1", "clients=" + address(), "tls.bundle=none", "directory=" + directory.resolve("d")
        };
        var first = applications.start(Host.class, properties);
        assertThat(note(first, "a")).isEqualTo("a");
        var second = applications.start(Host.class, properties);
        assertThat(note(second, "b")).isEqualTo("b");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void timersOfTheBeanFire() throws InterruptedException {
        var context = applications.start(Host.class, "in-memory=true");

        note(context, "a?");

        await(() -> context.getBean(Service.class).notes().query("").join().equals("a?!"));
    }

    @Test
    void clientStartsBeforeItsServerAndHasTheSameBeans() throws Exception {
        String port = address();
        Path tokens = Files.writeString(directory.resolve("tokens"), "a-token-of-sufficient-length\n");
        var client = applications.start(
                Caller.class, "servers=n1=" + port, "client.token=a-token-of-sufficient-length", "leadership=main");
        HealthProbe alone = HealthProbe.of(client.getBean(Coordination.class), client.getBean(ClusterLink.class));
        assertThat(alone.isUp()).isFalse();
        assertThat(alone.details().get("reason")).contains("cannot be reached");

        var host = applications.start(
                Host.class,
                "id=n1",
                "members=n1=" + address(),
                SHORT_LISTENING,
                "clients=" + port,
                "client-token-file=" + tokens,
                "directory=" + directory.resolve("n1"));

        assertThat(note(host, "a")).isEqualTo("a");
        assertThat(note(client, "b")).isEqualTo("ab");
        await(client.getBean(LeaderElection.class)::isLeader);
        for (ApplicationContext context : List.of(host, client)) {
            assertThat(context.getBean(LockProvider.class)).isInstanceOf(CoordinationLockProvider.class);
            assertThat(context.getBean(CoordinationLockRegistry.class).obtain("x"))
                    .isNotNull();
            assertThat(context.getBean(RaftAccess.class)).isNotNull();
        }
        client.close();
        assertThat(host.getBean(Coordination.class).locks().list()).isEmpty();
    }

    @Test
    void sessionIsSharedAndReplacedAfterItsEnd() {
        var context = applications.start(Host.class, "in-memory=true");
        Session first = context.getBean(Session.class);
        assertThat(context.getBean(Session.class)).isSameAs(first);

        first.close();

        Bytes answer = context.getBean(Session.class).propose(Bytes.utf8("a")).join();
        assertThat(NOTES.result(answer)).isEqualTo("a");
    }

    @Test
    void stateMachineIsAddedToAnExistingClusterAndSurvivesARestart() {
        String[] properties = {"id=n1", "members=n1=" + address(), SHORT_LISTENING, "directory=" + directory};
        try (var without = applications.start(Plain.class, properties)) {
            without.getBean(Coordination.class).counter("runs").incrementAndGet();
        }
        try (var added = applications.start(Host.class, properties)) {
            assertThat(note(added, "a")).isEqualTo("a");
            added.getBean(Coordination.class).server().node().snapshot().join();
        }
        var restarted = applications.start(Host.class, properties);
        assertThat(note(restarted, "b")).isEqualTo("ab");
        assertThat(restarted.getBean(Coordination.class).counter("runs").get()).isEqualTo(1);
    }

    private ConfigurableApplicationContext startAlone(Class<?> beans, String... more) {
        Stream<String> usual =
                Stream.of("id=n1", "members=n1=" + ownAddress, SHORT_LISTENING, "directory=" + directory);
        return applications.start(beans, Stream.concat(usual, Stream.of(more)).toArray(String[]::new));
    }

    @Test
    void beanIsLeftOutOnlyIfDeclaredAndReturnsWhileThatIsHeld() {
        try (var first = startAlone(Host.class)) {
            note(first, "a");
            first.getBean(Coordination.class).server().node().snapshot().join();
        }

        assertThatThrownBy(() -> startAlone(Plain.class, "settings.application-version=1"))
                .hasStackTraceContaining("raftkit.coordination.replicate-bean=false");
        try (var without = startAlone(
                Plain.class, "settings.application-version=2", "settings.hold-version=true", "replicate-bean=false")) {
            without.getBean(Coordination.class).counter("runs").incrementAndGet();
        }

        assertThat(note(startAlone(Host.class), "b")).isEqualTo("ab");
    }

    @Test
    void rollbackOfAnActiveBeanNamesThePageThatDescribesIt() throws InterruptedException {
        try (var added = startAlone(Host.class)) {
            Coordination coordination = added.getBean(Coordination.class);
            await(() -> coordination
                            .server()
                            .node()
                            .status()
                            .configuration()
                            .levels()
                            .application()
                    == 1);
            coordination.counter("runs").incrementAndGet();
        }

        assertThatThrownBy(() -> {
                    try (var refused = startAlone(Plain.class)) {
                        throw refused.getBean(Coordination.class)
                                .server()
                                .node()
                                .failure()
                                .orElseThrow();
                    }
                })
                .hasStackTraceContaining("VERSIONS.md#revert-an-active-version");
        var back = startAlone(Plain.class, "settings.application-version=2", "replicate-bean=false");
        assertThat(back.getBean(Coordination.class).counter("runs").get()).isEqualTo(1);
    }

    static class WithCustomStore {
        @Bean
        RaftServerCustomizer customStore() {
            SnapshotStore memory = new MemorySnapshotStore();
            return server -> server.snapshots((SnapshotStore) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {SnapshotStore.class},
                    (proxy, method, arguments) ->
                            method.getName().equals("isDurable") ? true : method.invoke(memory, arguments)));
        }
    }

    @Test
    void propertyAllowsTheLocalCheckpoint() throws InterruptedException {
        try (var context = startAlone(WithCustomStore.class, "settings.local-checkpoint=true")) {
            Coordination coordination = context.getBean(Coordination.class);
            await(() -> coordination
                            .server()
                            .node()
                            .status()
                            .configuration()
                            .levels()
                            .features()
                    >= Levels.SHAPES);
            coordination.counter("runs").incrementAndGet();
        }

        assertThat(directory.resolve(".raft-checkpoint")).exists();
    }

    @Test
    void heldBeanGoesBackWithoutAPropertyUntilItIsConfirmed() throws InterruptedException {
        for (Class<?> release : List.of(Plain.class, Host.class, Plain.class)) {
            try (var context = startAlone(release, "settings.hold-version=true")) {
                Coordination coordination = context.getBean(Coordination.class);
                coordination.counter("runs").incrementAndGet();
                await(() ->
                        release == Plain.class || coordination.server().node().awaitsConfirmation());
            }
        }
        var held = startAlone(Host.class, "settings.hold-version=true");
        await(held.getBean(Coordination.class).server().node()::awaitsConfirmation);
        ClusterLink link = held.getBean(ClusterLink.class);

        assertThatThrownBy(() -> link.confirmVersion(2).join()).hasCauseInstanceOf(InvalidRequestException.class);
        link.confirmVersion(1).join();
        assertThat(note(held, "a")).isEqualTo("a");
    }

    static class TwoBeans extends Host {
        @Bean
        StateMachine drafts() {
            return NOTES.stateMachine(new Notes());
        }
    }

    static class OwnNode {
        @Bean
        StateMachine notes() {
            return NOTES.stateMachine(new Notes());
        }

        @Bean
        AutoCloseable service(StateMachine notes) {
            return startNode(StateMachines.of("notes", notes));
        }
    }

    /** A service that hides its node. */
    private static AutoCloseable startNode(StateMachine machine) {
        RaftServer server = RaftServer.builder()
                .set("inMemory", "true")
                .stateMachine(machine)
                .start();
        return () -> server.close();
    }

    @Test
    void beanOfTheApplicationsOwnNodeIsLeftAlone() {
        var context = applications.start(OwnNode.class, "in-memory=true");

        Coordination coordination = context.getBean(Coordination.class);
        assertThat(coordination.counter("runs").incrementAndGet()).isEqualTo(1);
        assertThat(coordination.server().node().supportedLevels().application()).isZero();
    }

    @Test
    void ownNodeThatStartsLaterNamesThePropertyWithWhichItWorks() throws Exception {
        var taken = applications.start(Host.class, "in-memory=true");
        assertThatThrownBy(() -> startNode(taken.getBean(StateMachine.class)))
                .hasMessageContaining("raftkit.coordination.replicate-bean=false");

        var left = applications.start(Host.class, "in-memory=true", "replicate-bean=false");
        startNode(left.getBean(StateMachine.class)).close();
    }

    @Test
    void commandForBeansThatAreLeftAloneIsRefused() {
        var context = applications.start(TwoBeans.class, "in-memory=true", "settings.application-version=2");

        assertThatThrownBy(() -> note(context, "a")).hasMessageContaining("none of them is @Primary");
        assertThat(context.getBean(Coordination.class).server().node().failure())
                .isEmpty();
    }

    @Test
    void severalBeansAreLeftAlone() {
        var context = applications.start(TwoBeans.class, "in-memory=true");

        assertThat(context.getBean(Coordination.class).counter("runs").incrementAndGet())
                .isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void secondBeanDoesNotDropTheStateOfTheFirst(boolean hasSnapshot) {
        String[] properties = {
            "id=n1",
            "members=n1=" + address(),
            SHORT_LISTENING,
            "directory=" + directory,
            "settings.application-version=2"
        };
        try (var first = applications.start(Host.class, properties)) {
            assertThat(note(first, "a")).isEqualTo("a");
            if (hasSnapshot) {
                first.getBean(Coordination.class).server().node().snapshot().join();
            }
        }

        assertThatThrownBy(() -> {
                    try (var second = applications.start(TwoBeans.class, properties)) {
                        RaftServer server = second.getBean(Coordination.class).server();
                        await(() -> server.node().failure().isPresent());
                        throw server.node().failure().orElseThrow();
                    }
                })
                .hasStackTraceContaining("none of them is @Primary");

        assertThat(note(applications.start(Host.class, properties), "b")).isEqualTo("ab");
    }

    @Test
    void metersAreInTheRegistryOfTheApplication() {
        var context = applications.start(SimpleMeterRegistry.class, "in-memory=true");

        assertThat(context.getBean(MeterRegistry.class).getMeters())
                .anyMatch(meter -> meter.getId().getName().startsWith("raftkit."));
    }

    @Test
    void nodeWithAnSslBundleServesAClientWithResources() throws Exception {
        CertificateBuilder template = new CertificateBuilder().ecp256();
        X509Bundle authority = template.copy()
                .subject("CN=authority")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        X509Bundle node = template.copy().subject("CN=node").addSanDnsName("n1").buildIssuedBy(authority);
        X509Bundle caller =
                template.copy().subject("CN=caller").addSanDnsName("caller").buildIssuedBy(authority);
        Path trust = Files.writeString(directory.resolve("trust.pem"), authority.getCertificatePEM());
        String port = address();
        applications.start(
                Host.class,
                "id=n1",
                "members=n1=" + address(),
                SHORT_LISTENING,
                "clients=" + port,
                "directory=" + directory.resolve("n1"),
                "tls.bundle=raft",
                "--spring.ssl.bundle.pem.raft.keystore.certificate=" + node.getCertificatePathPEM(),
                "--spring.ssl.bundle.pem.raft.keystore.private-key=" + node.getPrivateKeyPEM(),
                "--spring.ssl.bundle.pem.raft.truststore.certificate=" + trust);
        Path certificate = Files.writeString(directory.resolve("caller.pem"), caller.getCertificatePathPEM());
        Path keyFile = Files.writeString(directory.resolve("caller.key"), caller.getPrivateKeyPEM());

        for (String key : List.of(keyFile.toString(), caller.getPrivateKeyPEM())) {
            var client = applications.start(
                    Caller.class,
                    "servers=n1=" + port,
                    "client.name=caller",
                    "tls.certificate=" + certificate,
                    "tls.key=" + key,
                    "tls.trust=" + trust.toUri());
            assertThat(note(client, "a")).endsWith("a");
        }
    }

    record Registries(LockRegistry<DistributedLock> distributed, LockRegistry<Lock> plain, LockRegistry<?> any) {}

    @Test
    void registryOfDistributedLocksHasTheSameLocksWithATimeToLive() throws Exception {
        var context = applications.start(Registries.class, "in-memory=true");
        Registries all = context.getBean(Registries.class);
        Locks locks = context.getBean(Coordination.class).locks();
        assertThat(context.getBean(LockRegistry.class))
                .isInstanceOf(CoordinationLockRegistry.class)
                .isSameAs(all.plain())
                .isSameAs(all.any());
        DistributedLock lock = all.distributed().obtain("x");
        assertThatThrownBy(() -> lock.lock(Duration.ZERO)).hasMessageContaining("more than zero");

        assertThat(lock.tryLock(Duration.ofMinutes(1), Duration.ofHours(1))).isTrue();
        assertThat(locks.list()).extracting(LockUse::lock).containsExactly("lock/x");
        lock.unlock();

        lock.lock(Duration.ofMillis(1));
        await(() -> locks.list().isEmpty());
        assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
    }
}
