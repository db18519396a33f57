package io.raftkit.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftkit.RaftHost;
import io.raftkit.fixtures.Counter;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Endpoint;
import io.raftkit.model.HostLimits;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.server.settings.GivenSettings;
import io.raftkit.server.settings.ServerSpec;
import io.raftkit.server.settings.Setting;
import io.raftkit.server.settings.Settings;
import io.raftkit.server.settings.StoreSpec;
import io.raftkit.server.settings.TextSources;
import io.raftkit.spi.Admission;
import io.raftkit.transport.netty.NettyIo;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerSettingsTest {
    private final RaftServerBuilder builder = RaftServer.builder().stateMachine(new Counter());

    @Test
    void laterSourceOfASettingCounts() {
        Properties properties = new Properties();
        properties.setProperty("raftkit.electionTimeout", "2s");
        properties.setProperty("raftkit.max-command-bytes", "2 MiB");
        properties.put("raftkit.snapshotEntries", 7);
        properties.setProperty("java.home", "not ours");
        GivenSettings given = new GivenSettings();
        given.put(Settings.STATE_MACHINE, new Counter());
        TextSources.readProperties(given, properties);
        TextSources.readEnvironment(
                given,
                Map.of("RAFTKIT_ELECTION_TIMEOUT", "3s", "RAFTKIT_IO", "nio", "RAFTKIT_PORT", "tcp://kubernetes"));
        TextSources.readArguments(
                given,
                List.of(
                        "--heartbeat-interval=0.5s",
                        "--plain-text",
                        "--id",
                        "n2",
                        "--members",
                        "n1=:1, n2=:2",
                        "--data=d"));
        ServerSpec spec = ServerSpec.of(given, given.spelling());

        assertThat(spec.application().config())
                .isEqualTo(RaftConfig.builder()
                        .electionTimeout(Duration.ofSeconds(3))
                        .heartbeatInterval(Duration.ofMillis(500))
                        .maxCommandBytes(2 << 20)
                        .snapshotEntries(7)
                        .build());
        assertThat(Objects.requireNonNull(spec.network().tcp()).io()).isEqualTo(NettyIo.NIO);
        assertThat(spec.security().peers().plainText()).isTrue();
        assertThat(spec.warnings()).isEmpty();
        assertThat(spec.plan().others()).containsExactly(Endpoint.parse("n1=:1"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        --election-timeot=3s      | there is no setting --election-timeot, but --election-timeout
        --election-timeout=3      | --election-timeout: expected a time such as 500ms
        --stop-timeout=2562048h   | --stop-timeout: expected a time such as 500ms
        --max-command-bytes=4GiB  | up to 2147483647, not '4GiB'
        --keep=1.5                | expected a whole number
        --plain-text=yes          | expected one of [true, false], not 'yes'
        --on-damage=ignore        | expected one of [REFUSE, SET_ASIDE]
        --http=8000               | --http: expected "host:port"
        --linger=1s               | --linger: linger is 1 s but must be
        --newest-features=2       | remove the setting, and let the cluster's level rise
        --id                      | --id needs a value
        n1                        | expected a flag such as --id, not 'n1'
        """)
    void wrongSettingIsNamed(String argument, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> builder.arguments(argument))
                .withMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        members=n1=:1                                   | a server needs 'id'
        id=n1                                           | needs 'members', 'clusterFile', or 'join' with 'address'
        id=n4 members=n1=:1                             | node n4 is not among the members
        id=n1 members=n1=:1,n2=127.0.0.1:1              | 'members' has n1=:1 and n2=127.0.0.1:1 at the same address
        id=n1 members=n1=:1,n2=localhost                | 'members' has n2=localhost: expected "host:port"
        id=n1 members=n1=:1 address=:2                  | is listed at :1, but 'address' is 127.0.0.1:2
        id=n4 join=n1=:1                                | needs 'address' to join
        id=n1 members=n1=:1,n2=192.0.2.2:1              | in plain text: give it 'tlsCert', 'tlsKey' and 'tlsTrust'
        id=n1 members=n1=:1 listen=0.0.0.0:1            | would listen on 0.0.0.0:1 in plain text
        id=n1 members=n1=:1 clients=0.0.0.0:2           | would listen on 0.0.0.0:2 in plain text
        id=n1 members=n1=:1 http=0.0.0.0:2 data=d       | without a token: give it 'clientTokenFile' and 'https', or
        id=n1 members=n1=:1 tlsCert=a                   | TLS needs both 'tlsCert' and 'tlsTrust'
        id=n1 members=n1=:1 tlsCert=a tlsTrust=b plainText=true | has both TLS and 'plainText'
        """)
    void incompleteOrUnsafeServerIsRefusedInTheNamesOfItsSettings(String settings, String message) {
        for (String setting : settings.split(" ", -1)) {
            builder.set(setting.split("=", 2)[0], setting.split("=", 2)[1]);
        }

        assertThatIllegalArgumentException().isThrownBy(builder::build).withMessageContaining(message);
    }

    @Test
    void firstPropertyOfAFileWithAByteOrderMarkCounts() throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader("\uFEFFraftkit.keep=5"));
        properties.load(new ByteArrayInputStream("\uFEFFraftkit.directory=a".getBytes(StandardCharsets.UTF_8)));

        builder.properties(properties);

        StoreSpec stores = builder.id("n1").members("n1=:1").spec().stores();
        assertThat(stores.snapshotFiles().keep()).isEqualTo(5);
        assertThat(Objects.requireNonNull(stores.directory()).path()).hasToString("a");
    }

    private RaftServerBuilder complete() {
        return builder.id("n1").members("n1=:1").directory(Path.of("unused"));
    }

    @Test
    void configKeepsTheNamedValuesThatItDoesNotSet() {
        complete().set("requestTimeout", "3s").set("electionTimeout", "4s");
        RaftConfig own =
                RaftConfig.builder().electionTimeout(Duration.ofSeconds(2)).build();

        ServerSpec spec = builder.config(own).spec();

        assertThat(spec.application().config())
                .isEqualTo(own.toBuilder().requestTimeout(Duration.ofSeconds(3)).build());
        assertThat(spec.warnings()).containsExactly("'electionTimeout' is replaced by a later setting");
    }

    @Test
    void configReplacesNamedValuesThatContradictIt() {
        RaftConfig own =
                RaftConfig.builder().heartbeatInterval(Duration.ofMillis(300)).build();

        ServerSpec spec = complete().set("electionTimeout", "400ms").config(own).spec();

        assertThat(spec.application().config()).isEqualTo(own);
        assertThat(spec.warnings()).containsExactly("'electionTimeout' is replaced by a later setting");
    }

    @ParameterizedTest
    @CsvSource({
        "segmentBytes,1MiB",
        "keep,3",
        "listen,:2",
        "idleTimeout,3s",
        "joinAs,observer",
        "advertise,a:1",
        "announcedOnly,true",
        "https,true"
    })
    void settingWithoutAnEffectIsReported(String name, String value) {
        complete()
                .log(new MemoryLogStore())
                .snapshots(new MemorySnapshotStore())
                .admission(Admission.ANY)
                .transport(new MemoryNetwork().transport(NodeId.of("n1")));

        assertThat(builder.set(name, value).spec().warnings())
                .containsExactly("'" + name + "' has no effect beside the other settings");
    }

    @Test
    void settingsThatDependOnAPortAreReported() {
        complete().http(":2").set("clientAddress", "a:1").clientOptions(port -> port.maxConnections(5));

        assertThat(builder.spec().warnings())
                .map(line -> line.split(" ", 2)[0])
                .containsExactly("'clientAddress'", "clientOptions(..)");
    }

    @Test
    void partsThatTheServerReplacesInItsNodeOrHostAreReported() {
        ServerSpec spec = complete()
                .node(node -> node.log(new MemoryLogStore()).applicationVersion(1))
                .spec();

        assertThat(spec.warnings()).singleElement().asString().startsWith("log(..) in node(..) has no effect");
        assertThat(spec.warningsAbout(RaftHost.builder().deployment("other").limits(HostLimits.DEFAULTS)))
                .singleElement()
                .asString()
                .startsWith("deployment(..) in host(..) has no effect");
    }

    @Test
    void eachSourceGetsItsOwnSpellingAndValuesStayAsTheyAre() {
        Properties properties = new Properties();
        properties.setProperty("raftkit.id", "n1");
        String start = "there is no cluster file a --data {id} $1: name one with ";
        builder.id("n1").clusterFile(Path.of("a --data {id} $1"));

        assertThatIllegalArgumentException().isThrownBy(builder::build).withMessage(start + "'clusterFile'");
        assertThatIllegalArgumentException()
                .isThrownBy(builder.properties(properties)::build)
                .withMessage(start + "raftkit.clusterFile");
        assertThatIllegalArgumentException()
                .isThrownBy(builder.arguments()::build)
                .withMessage(start + "--config");
        assertThatIllegalArgumentException()
                .isThrownBy(builder.settingNames("my."::concat)::build)
                .withMessage(start + "my.clusterFile");
    }

    @Test
    void messagesNameOnlySettingsThatExist() throws IOException {
        Pattern placeholder = Pattern.compile("\\{([a-z]\\w+)}(?=[^\\n]*\")");
        Set<String> named = new TreeSet<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                placeholder.matcher(Files.readString(file)).results().forEach(name -> named.add(name.group(1)));
            }
        }

        assertThat(named)
                .hasSizeGreaterThan(20)
                .isSubsetOf(Settings.all().stream().map(Setting::name).toList());
    }

    @Test
    void helpListsTheSettingsWithoutAStackTrace() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> builder.arguments("--id", "n1", "--help"))
                .withMessageContainingAll("--data PATH", "--election-timeout TIME", "--host-max-groups N")
                .satisfies(help -> assertThat(help.getStackTrace()).isEmpty());
    }

    @Test
    void serverIsNeverInMemoryByAccident() {
        builder.id("n1").members("n1=memory:1").transport(new MemoryNetwork().transport(NodeId.of("n1")));

        assertThatIllegalArgumentException().isThrownBy(builder::build).withMessageContaining("needs 'directory'");
    }
}
