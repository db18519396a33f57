package io.raftkit.client.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftkit.client.AcceptedTokens;
import io.raftkit.client.access.AccessPolicy;
import io.raftkit.client.access.AuditLog;
import io.raftkit.client.access.Role;
import io.raftkit.client.protocol.ClientHandshake;
import io.raftkit.client.protocol.ClientHandshake.Hello;
import io.raftkit.client.protocol.Frame;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.wire.TransportLog;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientAuthorizerTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final String TOKEN = "the token to read";
    private static final AcceptedTokens TOKENS = new AcceptedTokens(Set.of(TOKEN), Set.of(), Set.of());

    private final List<String> warnings = new ArrayList<>();

    private ClientAuthorizer authorizer(Supplier<AcceptedTokens> tokens) {
        AccessPolicy policy = new AccessPolicy(
                Map.of(), tokens, new TransportLog("n1", warnings::add), new AuditLog(N1, warnings::add, () -> 0));
        policy.start();
        return new ClientAuthorizer(N1, policy, true);
    }

    private static boolean admits(ClientAuthorizer authorizer, String token, int port) {
        InetSocketAddress client = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        return authorizer
                .refusal(new Hello(N1, ClusterId.NONE, token, ClientHandshake.GROUPS_REVISION), ClusterId.NONE, client)
                .isEmpty();
    }

    @Test
    void refusedClientsOfOneHostCauseOneWarningForEachReason() {
        ClientAuthorizer authorizer = authorizer(() -> TOKENS);
        for (int port = 40_000; port < 40_100; port++) {
            assertThat(admits(authorizer, port % 2 == 0 ? "" : "secret", port)).isFalse();
        }
        assertThat(warnings).hasSize(2).noneMatch(line -> line.contains("secret"));
    }

    @Test
    void theEarlierTokensStayInForceWhileTheSupplierFails() {
        List<AcceptedTokens> once = new ArrayList<>(List.of(TOKENS));
        ClientAuthorizer authorizer = authorizer(() -> once.remove(0));
        assertThat(admits(authorizer, TOKEN, 1)).isTrue();
        assertThat(admits(authorizer, TOKEN, 2)).isTrue();
        assertThat(warnings).singleElement().asString().contains("supplier");
        assertThat(admits(authorizer, "", 3)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "MONITOR,READ,false",
        "MONITOR,EVENTS,false",
        "MONITOR,COMMAND,false",
        "READ,READ,true",
        "READ,EVENTS,true",
        "READ,COMMAND,false",
        "WRITE,COMMAND,true",
        "JOIN,STATUS,false"
    })
    void requestsOfTheApplicationNeedTheirRole(Role role, Frame.Kind kind, boolean isAllowed) {
        Throwable refusal = catchThrowable(
                () -> authorizer(() -> TOKENS).authorize(role, "here", "a", Frame.request(kind, Bytes.EMPTY)));

        assertThat(refusal == null).isEqualTo(isAllowed);
        assertThat(warnings).hasSize(isAllowed ? 0 : 1);
    }

    @Test
    void noTokensAtAllAdmitNobody() {
        assertThat(admits(authorizer(() -> new AcceptedTokens(Set.of(), Set.of(), Set.of())), "", 1))
                .isFalse();
    }

    @Test
    void tokensAreCheckedAndNeverPrinted() {
        assertThatThrownBy(() -> new AcceptedTokens(Set.of("short"), Set.of(), Set.of()))
                .hasMessageContaining("16 characters");
        assertThatThrownBy(() -> new AcceptedTokens(Set.of(TOKEN + "\u00e4"), Set.of(), Set.of()))
                .hasMessageContaining("must be in ASCII");
        assertThatThrownBy(() -> new AcceptedTokens(Set.of(TOKEN), Set.of(), Set.of(TOKEN)))
                .hasMessageContaining("must differ");
        assertThat(TOKENS.toString()).doesNotContain(TOKEN);
    }
}
