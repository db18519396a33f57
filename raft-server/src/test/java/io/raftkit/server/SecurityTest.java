package io.raftkit.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.client.access.AccessPolicy;
import io.raftkit.client.access.Role;
import io.raftkit.fixtures.Counter;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Member;
import io.raftkit.model.Suffrage;
import io.raftkit.runtime.Entrance.DerivedAdmission;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.routes.OtherServers.Https;
import io.raftkit.server.setup.Addresses;
import io.raftkit.server.setup.JoinRules;
import io.raftkit.server.setup.Spelling;
import io.raftkit.server.setup.TokenFile;
import io.raftkit.spi.Admission;
import io.raftkit.transport.netty.NettyTransport;
import io.raftkit.transport.netty.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who may use HTTP and join. A refusal names the setting that would allow the request. */
class SecurityTest {
    private static final Member APPLICANT = Member.joining(Endpoint.parse("n2=:2"), Suffrage.LEARNER);

    private final RaftServerBuilder settings =
            RaftServer.builder().inMemory().stateMachine(new Counter()).http(":1");
    private Path token = Path.of("");

    @BeforeEach
    void writeToken(@TempDir Path directory) throws IOException {
        token = Files.writeString(directory.resolve("token"), "0123456789abcdef");
    }

    private Security security() {
        Security security = new Security(settings.spec());
        security.policy().start();
        return security;
    }

    /** The refusal of a POST; empty if it is allowed. */
    private String refusal(String http, String path, Map<String, String> headers) {
        return security()
                .accessAt(Addresses.parse(http))
                .refusal(new HttpRequest("POST", path, null, headers, Bytes.EMPTY), "here")
                .map(answer -> answer.body().toUtf8())
                .orElse("");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/members", "/leader", "/snapshot", "/backup"})
    void administrationBesideAClientTokenNeedsAnAdminTokenAlsoOnLoopback(String path) {
        settings.clientTokenFile(token);

        assertThat(refusal(":1", path, Map.of())).endsWith("'adminTokenFile'\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"origin=http://a.example", "host=a.example", "sec-fetch-site=cross-site"})
    void webPagesAndForeignNamesNeedOpenHttp(String header) {
        String[] parts = header.split("=", 2);
        assertThat(refusal(":1", "/a=b", Map.of(parts[0], parts[1]))).contains("'openHttp'");

        settings.set("openHttp", "true");
        assertThat(refusal(":1", "/a=b", Map.of(parts[0], parts[1]))).isEmpty();
    }

    @Test
    void otherMachinesNeedOpenHttp() {
        settings.http("0.0.0.0:1");
        assertThatThrownBy(this::security).hasMessageContaining("--open-http");

        settings.set("openHttp", "true");
        assertThat(refusal("0.0.0.0:1", "/a=b", Map.of())).isEmpty();
    }

    @Test
    void refusalAtAServerWithOnlyAnAdminTokenNamesTheClientsFile() {
        settings.adminTokenFile(token);

        assertThat(refusal(":1", "/a=b", Map.of())).contains("needs a token", "'clientTokenFile'");
    }

    @Test
    void serverWithoutRulesForJoiningHasChosenNoAdmission() {
        assertThat(((DerivedAdmission) security().admission(id -> false)).isChosen())
                .isFalse();

        settings.clientTokenFile(token);
        assertThat(((DerivedAdmission) security().admission(id -> false)).isChosen())
                .isTrue();
    }

    /** A standalone node or a host with HTTP for other machines, which is not started. */
    private RaftServerBuilder exposed(boolean isHost) {
        RaftServerBuilder server =
                RaftServer.builder().id("n1").members("n1=:2").http("0.0.0.0:1");
        server.directory(token.resolveSibling("n1"));
        return isHost ? server.groups(group -> {}) : server.stateMachine(new Counter());
    }

    private TlsOptions tls() {
        return TlsOptions.pem(token, token, token); // read only at the start
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tokensFromOtherMachinesNeedHttps(boolean isHost) {
        assertThatThrownBy(exposed(isHost).tls(tls()).clientTokenFile(token)::build)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("tokens at 0.0.0.0:1 in plain text", "'https', or", "'openHttp'");
        assertThatThrownBy(exposed(isHost).transport(NettyTransport.tls(tls())).clientTokenFile(token)::build)
                .hasMessageContainingAll("in plain text", "'https' with 'tlsCert'");
        assertThatThrownBy(exposed(isHost).adminTokenFile(token)::build)
                .hasMessageContainingAll("in plain text", "'openHttp', and 'clientTokenFile'");
    }

    @Test
    void httpsLoopbackOrATrustedNetworkAllowsTokens() {
        assertThat(forwarding(exposed(false).tls(tls()).set("https", "true"))).isEqualTo(Https.ALWAYS);
        assertThat(forwarding(exposed(false).tls(tls()).http(":1"))).isEqualTo(Https.FOR_TOKENS);
        assertThat(forwarding(exposed(false).tls(tls()).set("openHttp", "true")))
                .isEqualTo(Https.ON_DEMAND);
        assertThat(forwarding(exposed(false).plainText())).isEqualTo(Https.ON_DEMAND);
        assertThat(forwarding(exposed(false).transport(NettyTransport.plainText())))
                .isEqualTo(Https.ON_DEMAND);
    }

    private Https forwarding(RaftServerBuilder server) {
        return new Security(server.adminTokenFile(token).spec()).forwarding();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void joiningWithoutATokenNeedsOpenJoin(boolean wasRemoved) {
        settings.adminTokenFile(token);
        Admission closed = security().admission(id -> wasRemoved);
        Bytes proof = closed.proof(APPLICANT);
        assertThat(closed.objection(APPLICANT, Bytes.EMPTY).orElseThrow()).contains("'openJoin'");
        assertThat(closed.objectionToReturn(APPLICANT, Bytes.EMPTY).orElseThrow())
                .contains("'openJoin'");

        settings.set("openJoin", "true");
        Admission open = security().admission(id -> wasRemoved);
        assertThat(open.objection(APPLICANT, Bytes.EMPTY)).isEmpty();
        assertThat(open.objectionToReturn(APPLICANT, Bytes.EMPTY)).isEmpty();
        assertThat(open.proof(APPLICANT)).isEqualTo(proof);
    }

    @Test
    void removedNodeRejoinsOnlyWithTheSettingAndTheToken() {
        settings.adminTokenFile(token);
        Admission closed = security().admission(id -> true);
        Member observer = APPLICANT.with(Suffrage.OBSERVER);
        Bytes proof = closed.proof(observer);
        assertThat(closed.objection(observer, proof)).isPresent();

        settings.set("rejoin", "true");
        assertThat(security().admission(id -> true).objection(observer, proof)).isEmpty();
        assertThat(security().admission(id -> true).objection(observer, Bytes.EMPTY))
                .isPresent();

        settings.set("announcedOnly", "true");
        assertThat(security().admission(id -> true).objection(observer, proof)).isPresent();
    }

    @ParameterizedTest
    @CsvSource({"LEARNER, false", "OBSERVER, true"})
    void removedNodeThatWouldVoteAgainStaysOut(Suffrage suffrage, boolean rejoins) {
        settings.set("inMemory", "false").id("n4").address(":4").join("n1=:3").directory(token.resolveSibling("n4"));
        settings.adminTokenFile(token).set("rejoin", "true").set("joinAs", suffrage.name());
        Member applicant = APPLICANT.with(suffrage);

        Admission rules = security().admission(id -> true);

        assertThat(rules.asksToRejoin()).isEqualTo(rejoins);
        assertThat(rules.objection(applicant, rules.proof(applicant)).isEmpty()).isEqualTo(rejoins);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "2, true"})
    void firstMemberRejoinsOnlyIfThereAreSpares(String keepVoters, boolean rejoins) {
        settings.set("inMemory", "false").id("n1").members("n1=:3", "n2=:2").directory(token.resolveSibling("n1"));
        settings.adminTokenFile(token).set("rejoin", "true").set("keepVoters", keepVoters);

        Admission rules = security().admission(id -> true);

        assertThat(rules.asksToRejoin()).isEqualTo(rejoins);
        assertThat(rules.objection(APPLICANT, rules.proof(APPLICANT)).isEmpty()).isEqualTo(rejoins);
    }

    @Test
    void tokensInCodeProtectHttpAndJoining() {
        settings.clientOptions(port -> port.tokens("r".repeat(16), "w".repeat(16), "a".repeat(16)));
        Admission closed = security().admission(id -> false);
        assertThat(closed.objection(APPLICANT, Bytes.EMPTY)).isPresent();
        assertThat(refusal(":1", "/leader", Map.of("authorization", "Bearer " + "w".repeat(16))))
                .contains("needs the administrators' token");
        assertThat(closed.objection(APPLICANT, closed.proof(APPLICANT))).isEmpty();
        assertThat(refusal(":1", "/backup", Map.of())).contains("needs a token");
        assertThat(refusal(":1", "/backup", Map.of("authorization", "Bearer " + "a".repeat(16))))
                .isEmpty();
    }

    @Test
    void tokensInCodeAndInFilesBothCountAndAreNoRisk() throws IOException {
        settings.adminTokenFile(Files.writeString(Files.createTempFile(token.getParent(), "admin", ""), "f".repeat(16)))
                .clientOptions(port -> port.tokens("r".repeat(16), "w".repeat(16), "a".repeat(16)));

        for (AccessPolicy.Port port : AccessPolicy.Port.values()) {
            assertThat(security().policy().roleOf(port, "f".repeat(16))).contains(Role.ADMINISTER);
            assertThat(security().policy().roleOf(port, "a".repeat(16))).contains(Role.ADMINISTER);
        }
        assertThat(security().risks()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"monitor,false", "read,false", "client,false", "join,true", "admin,true"})
    void onlyTokensToJoinOrAdministerLetANodeJoin(String role, boolean mayJoin) {
        Bytes proof = new JoinRules(List.of(TokenFile.digest("0123456789abcdef")), true, false, false)
                .admission(id -> false, Spelling.CODE)
                .proof(APPLICANT);

        settings.set(role + "TokenFile", token.toString());

        assertThat(security().admission(id -> false).objection(APPLICANT, proof).isEmpty())
                .isEqualTo(mayJoin);
    }

    @Test
    void refusalOfATokenThatLooksLikeACommentSaysSo() throws IOException {
        settings.clientTokenFile(Files.writeString(token, "#0123456789abcdef\nfedcba9876543210"));
        Map<String, String> headers = Map.of("authorization", "Bearer #0123456789abcdef");
        assertThat(refusal(":1", "/a=b", headers)).contains("token is wrong", "# begins a comment");
    }

    @Test
    void aTokenInCodeIsAcceptedWithAndWithoutItsLineEnd() {
        settings.clientOptions(port -> port.tokens("r".repeat(16) + "\n", "w".repeat(16)));

        for (String end : List.of("", "\n")) {
            assertThat(security().policy().roleOf(AccessPolicy.Port.CLIENT, "r".repeat(16) + end))
                    .contains(Role.READ);
        }
    }

    @Test
    void codeCanLimitTheTokenOfAFileAtTheClientPort() {
        settings.clientTokenFile(token).clientOptions(port -> port.tokens("0123456789abcdef", "w".repeat(16)));

        assertThat(security().policy().roleOf(AccessPolicy.Port.CLIENT, "0123456789abcdef"))
                .contains(Role.READ);
        assertThat(security().policy().roleOf(AccessPolicy.Port.HTTP, "0123456789abcdef"))
                .contains(Role.WRITE);
    }

    @Test
    void monitorCannotShareTheTokenOfAHigherRole() {
        settings.adminTokenFile(token).set("monitorTokenFile", token.toString());

        assertThatThrownBy(this::security).hasMessageContaining("have a token in common");
    }

    @Test
    void contradictorySettingsAreRefused() {
        settings.set("openJoin", "true").set("announcedOnly", "true");
        assertThatThrownBy(this::security).hasMessageContaining("both 'openJoin' and 'announcedOnly'");
    }
}
