package io.raftkit.coordination.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.coordination.Coordination;
import io.raftkit.coordination.spring.Applications.Plain;
import io.raftkit.model.Bytes;
import io.raftkit.model.RaftConfig;
import io.raftkit.server.RaftServer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Properties become settings, and wrong ones are explained. */
@Tag("full")
class PropertiesIT {
    private final ApplicationContextRunner application =
            new ApplicationContextRunner().withUserConfiguration(Plain.class);

    private ApplicationContextRunner with(String properties) {
        return application.withPropertyValues(Stream.of(properties.split(" ", -1))
                .map(SetupException::property)
                .toArray(String[]::new));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        id=n1                                       | needs raftkit.coordination.members
        id=n1 members=nonsense                      | raftkit.coordination.members:
        id=n1 members=n2=127.0.0.1:7000             | n1
        id=n1 members=n1=0.0.0.0:7000               | raftkit.coordination.plain-text
        id=n1 members=n1=:1 settings.keep=0         | raftkit.coordination.settings.keep must be at least 1
        id=n1 tls.certificate=a.pem                 | raftkit.coordination.tls.trust is missing
        id=n1 tls.bundle=none                       | raftkit.coordination.tls.bundle:
        id=n1 servers=n1=:7100                      | without a node
        id=n1 directroy=d                           | raftkit.coordination.check-spelling=false
        in-memory=true client-tokens-file=t         | client-tokens-file is unknown
        in-memory=true tls.certficate=a.pem         | tls.certficate is unknown
        servers=nonsense                            | raftkit.coordination.servers:
        in-memory=true session-timeout=1s           | the session timeout must be 3 s to 1 hour
        in-memory=true settings.snapshot-entrys=5   | but snapshotChunkBytes, snapshotEntries
        in-memory=true settings.keep=many           | raftkit.coordination.settings.keep: expected a whole number
        in-memory=true settings.open-admin=true     | settings.open-admin: this setting no longer exists: remove it
        stateful-set.service=s                      | raftkit.coordination.directory is missing
        stateful-set.service=s directory=d          | raftkit.coordination.stateful-set.voters is missing
        stateful-set.service=s directory=d stateful-set.voters=3 stateful-set.host-name=laptop | not laptop
        """)
    void wrongPropertyIsExplained(String properties, String explanation) {
        with(properties)
                .run(context ->
                        assertThat(analysis(context.getStartupFailure())).contains(explanation));
    }

    private static String analysis(@Nullable Throwable failure) {
        FailureAnalysis analysis =
                new SetupFailureAnalyzer(new StandardEnvironment()).analyze(Objects.requireNonNull(failure));
        return analysis == null ? "" : analysis.getDescription() + analysis.getAction();
    }

    @Test
    void configOfACustomizerKeepsTheProperties() {
        RaftConfig own = RaftConfig.builder().snapshotEntries(5).build();
        with("in-memory=true settings.max-command-bytes=5000")
                .withBean(RaftServerCustomizer.class, () -> server -> server.config(own))
                .run(context -> {
                    RaftNode node = context.getBean(Coordination.class).server().node();
                    assertThatThrownBy(() ->
                                    node.propose(Bytes.wrap(new byte[6000])).join())
                            .hasMessageContaining("5000");
                });
    }

    @Test
    void emptyIdCountsAsNone() {
        with("id= servers=n1=" + Applications.address())
                .run(context -> assertThat(context).hasSingleBean(Coordination.class));
    }

    @Test
    void propertiesOfANodeAreNamedAsUnusedByAClient() {
        String client = "servers=n1=" + Applications.address() + " plain-text=true request-timeout=5s";

        with(client + " members=n1=:7000 clients=:7100 settings.keep=3")
                .run(context -> assertThat(NodeProperties.onlyForANode(context.getBean(CoordinationProperties.class)))
                        .containsExactly("members", "clients", "settings.keep"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock-name=billing ttl=5 jobs[0].name=a client.retries=3", "member=a check-spelling=false"})
    void applicationMayHaveItsOwnPropertiesBelowThePrefix(String own) {
        with("in-memory=true " + own).run(context -> assertThat(context).hasSingleBean(Coordination.class));
    }

    @Test
    void misspeltPropertyFailsTheStart() {
        with("in-memroy=true")
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining("in-memroy"));
    }

    @Test
    void misspeltPropertyIsNamedWhenABeanIsMissingBecauseOfIt() {
        StandardEnvironment environment = new StandardEnvironment();
        TestPropertyValues.of("raftkit.coordination.in-memroy=true").applyTo(environment);

        assertThat(new SetupFailureAnalyzer(environment).analyze(new NoSuchBeanDefinitionException(Coordination.class)))
                .extracting(FailureAnalysis::getDescription)
                .asString()
                .contains("in-memroy");
    }

    static class NeedsLocks {
        NeedsLocks(Coordination coordination) {
            Objects.requireNonNull(coordination);
        }
    }

    @Test
    void memoryIsNeverChosenSilently() {
        with("in-memory=false members=n1=:7000")
                .withBean(NeedsLocks.class)
                .run(context ->
                        assertThat(analysis(context.getStartupFailure())).contains("set id", "in-memory=true"));
    }

    private static Map<String, String> settingsOf(String pod, String... more) {
        StandardEnvironment environment = new StandardEnvironment();
        TestPropertyValues.of(more).applyTo(environment);
        Map<String, Object> variables = Map.of(
                "RAFTKIT_COORDINATION_STATEFUL_SET_SERVICE", "peers",
                "RAFTKIT_COORDINATION_STATEFULSET_VOTERS", "2",
                "RAFTKIT_COORDINATION_DIRECTORY", "/data",
                "RAFTKIT_COORDINATION_PLAIN_TEXT", "true",
                "RAFTKIT_COORDINATION_SETTINGS_SNAPSHOT_ENTRIES", "5");
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment.getPropertySources().replace(name, new SystemEnvironmentPropertySource(name, variables));
        assertThat(OnClusterCondition.namesCluster(environment)).isTrue();
        Map<String, String> settings = NodeProperties.of(
                Binder.get(environment).bindOrCreate(CoordinationProperties.PREFIX, CoordinationProperties.class), pod);
        NodeProperties.apply(settings, RaftServer.builder());
        return settings;
    }

    @Test
    void podOfAStatefulSetIsAMemberOrJoinsWithoutAVote() {
        String first = "my-app-0=my-app-0.peers:7000,my-app-1=my-app-1.peers:7000";
        assertThat(settingsOf("my-app-1"))
                .containsEntry("id", "my-app-1")
                .containsEntry("members", first)
                .containsEntry("plain-text", "true")
                .containsEntry("settings.snapshot.entries", "5");
        assertThat(settingsOf("my-app-2.peers.default"))
                .containsEntry("join", first)
                .containsEntry("join-as", "OBSERVER")
                .containsEntry("address", "my-app-2.peers:7000")
                .doesNotContainKey("members");
    }

    @Test
    void gonePodsAreRemovedOnlyIfTheyCanJoinAgain() {
        assertThat(settingsOf("app-0")).containsEntry("rejoin", "true").containsEntry("remove-after", "300000ms");
        for (String obstacle :
                List.of("settings.rejoin=false", "settings.announced-only=true", "client-token-file=t")) {
            assertThat(settingsOf("app-0", SetupException.property(obstacle)))
                    .doesNotContainKeys("rejoin", "remove-after");
        }
    }

    @Test
    void onlyATestMayReplaceAClusterByANodeInMemory() {
        String cluster = "members=n1=:7001,n2=:7002";

        with("in-memory=true " + cluster).run(context -> assertThat(context).hasSingleBean(Coordination.class));
        try (Applications applications = new Applications()) {
            assertThatThrownBy(() ->
                            applications.start(Plain.class, "in-memory=true", cluster, "--logging.level.root=off"))
                    .hasStackTraceContaining("shares no locks with the configured cluster");
        }
    }
}
