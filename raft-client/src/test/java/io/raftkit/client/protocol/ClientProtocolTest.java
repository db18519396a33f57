package io.raftkit.client.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftkit.client.admin.FailureCode;
import io.raftkit.client.protocol.ClientHandshake.Hello;
import io.raftkit.client.protocol.ClientHandshake.Refusal;
import io.raftkit.client.protocol.ClientHandshake.Remedy;
import io.raftkit.client.protocol.ClientHandshake.Welcome;
import io.raftkit.client.protocol.Frame.Kind;
import io.raftkit.error.NotLeaderException;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.Published;
import io.raftkit.session.Bottleneck;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The bytes between clients and servers. Released versions depend on them: add to this test, but change nothing. */
class ClientProtocolTest {
    private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 2));
    private static final String START = "524b433101";
    private static final String CLUSTER_BYTES = "00000000000000010000000000000002";
    private static final String HELLO = START + "00026e31" + CLUSTER_BYTES + "000174";
    private static final String WELCOME = START + "00" + CLUSTER_BYTES + "04000000";

    private static String hex(Bytes bytes) {
        return HexFormat.of().formatHex(bytes.toByteArray());
    }

    private static Bytes bytes(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex));
    }

    private static String written(Frame frame) {
        EmbeddedChannel channel = new EmbeddedChannel();
        Frame.write(channel, List.of(frame));
        ByteBuf buffer = channel.readOutbound();
        String hex = ByteBufUtil.hexDump(buffer);
        buffer.release();
        return hex;
    }

    @Test
    void theHandshakeEndsWithTheRevision() throws Exception {
        for (int revision = 1; revision <= 3; revision++) {
            String end = "0" + revision;
            Hello hello = new Hello(NodeId.of("n1"), CLUSTER, "t", revision);
            Welcome welcome = new Welcome(CLUSTER, 64 << 20, revision);
            assertThat(hex(ClientHandshake.encode(hello))).isEqualTo(HELLO + end);
            assertThat(hex(ClientHandshake.encode(welcome))).isEqualTo(WELCOME + end);
            assertThat(ClientHandshake.decodeHello(bytes(HELLO + end))).isEqualTo(hello);
            assertThat(ClientHandshake.decodeResponse(bytes(WELCOME + end))).isEqualTo(welcome);
        }
    }

    @Test
    void additionsOfLaterRevisionsAreIgnored() throws Exception {
        assertThat(ClientHandshake.decodeHello(bytes(HELLO + "09abcd")).token()).isEqualTo("t");
        assertThat(ClientHandshake.decodeResponse(bytes(WELCOME + "09abcd")))
                .isEqualTo(new Welcome(CLUSTER, 64 << 20, 9));
    }

    @Test
    void refusals() {
        assertThat(Stream.of(Remedy.ANOTHER_SERVER, Remedy.NEW_CLIENT, Remedy.RIGHT_TOKEN)
                        .map(remedy -> hex(ClientHandshake.encode(new Refusal(remedy, "x")))))
                .containsExactly(START + "01000178", START + "02000178", START + "03000178");
    }

    @Test
    void frames() throws Exception {
        Frame read = new Frame(Kind.READ, 3, 4, "local", Bytes.utf8("q"));
        String content = "02" + "0000000000000003" + "0000000000000004" + "00056c6f63616c" + "71";
        assertThat(written(read)).isEqualTo("00000019" + content);
        assertThat(Frame.decode(bytes(content))).isEqualTo(read);
        assertThat(Stream.of(Kind.values()).map(kind -> kind + "=" + kind.code))
                .containsExactly(
                        "COMMAND=1",
                        "READ=2",
                        "EVENTS=3",
                        "CANCEL=4",
                        "ANSWER=5",
                        "PUBLISHED=6",
                        "FAILURE=7",
                        "LEADER=8",
                        "STATUS=9",
                        "MEMBERS=10",
                        "TRANSFER=11",
                        "SNAPSHOT=12",
                        "SERVERS=13",
                        "ATTACH=14",
                        "DETACH=15",
                        "GROUPS=16",
                        "PLACE=17");
    }

    @Test
    void inProtocol2AFrameBeginsWithItsGroup() throws Exception {
        assertThat(hex(Frame.prefix("ab"))).isEqualTo("026162");
        assertThat(hex(Frame.prefix(Frame.HOST))).isEqualTo("00");
        assertThat(Frame.groupOf(bytes("026162" + "0e"))).isEqualTo("ab");
        assertThat(hex(Frame.withoutGroup(bytes("026162" + "0e")))).isEqualTo("0e");
        for (String damaged : List.of("0261", "ff61")) {
            assertThatThrownBy(() -> Frame.groupOf(bytes(damaged))).hasMessageContaining("name of a group");
        }
    }

    @Test
    void events() {
        assertThat(hex(Frame.encode(List.of(new Published(5, List.of(Bytes.utf8("a"), Bytes.EMPTY))))))
                .isEqualTo("0000000000000005" + "00000002" + "0000000161" + "00000000");
    }

    @Test
    void failures() {
        assertThat(written(Failure.encode(3, new NotLeaderException("x", null))))
                .isEqualTo("00000015" + "07" + "0000000000000003" + "0000000000000000" + "000178" + "05");
        List<String> types = new ArrayList<>();
        for (byte code = 1; code <= 15; code++) {
            Frame reply = new Frame(Kind.FAILURE, 0, 0, "", Bytes.wrap(new byte[] {code}));
            types.add(Failure.decode(reply, 0).getClass().getSimpleName().replace("Exception", ""));
        }
        assertThat(String.join(" ", types))
                .isEqualTo("StateMachine DiskFull InvalidRequest Unreachable NotLeader OutcomeUnknown Overloaded"
                        + " ProposalLost ReadTimeout ResultTooLong SessionExpired EventsDropped ConfigurationConflict"
                        + " Unreachable Storage");
    }

    @Test
    void bottleneckOfARefusalIsSentAsAValue() {
        Frame commits = Failure.encode(3, Bottleneck.COMMITS.refusal("x"));
        Frame stateMachine = Failure.encode(3, Bottleneck.STATE_MACHINE.refusal("x"));

        assertThat(List.of(commits.value(), stateMachine.value())).containsExactly(2L, 1L);
        assertThat(Failure.decode(commits, 0))
                .matches(Bottleneck.COMMITS::hasCaused)
                .matches(Failure::forbidsRetry);
        assertThat(Failure.decode(stateMachine, 0))
                .matches(refusal -> !Bottleneck.COMMITS.hasCaused(refusal))
                .matches(Failure::forbidsRetry);
    }

    /** Members name and recognise this bottleneck by these words when they refuse a forwarded command. */
    @Test
    void bottleneckIsAlsoNamedInTheText() {
        String text = "commands arrive faster than the links and disks commit them: send fewer";

        assertThat(Bottleneck.COMMITS.encode()).isEqualTo(Bytes.utf8(text));
        assertThat(Bottleneck.decode(Bytes.utf8(text))).isEqualTo(Bottleneck.COMMITS);
    }

    @Test
    void directory() {
        MemberPorts directory =
                new MemberPorts(9, List.of(NodeId.of("n1"), NodeId.of("n2")), List.of(Endpoint.parse("n1=a:1")));
        assertThat(directory.encode()).isEqualTo(new Frame(Kind.SERVERS, 0, 9, "", Bytes.utf8("n1=a:1\nn2\n")));
        assertThat(MemberPorts.decode(directory.encode())).isEqualTo(directory);
    }

    @Test
    void failureOfAnOperationAppendsItsLabel() {
        Frame reply = Failure.ofOperation(3, FailureCode.NO_GROUP.failure("x"));
        Frame unlabelled = new Frame(Kind.FAILURE, 3, 0, "x", bytes("03"));

        assertThat(reply.body()).isEqualTo(Bytes.utf8("\3no_group"));
        assertThat(FailureCode.given(Failure.decode(unlabelled, 0))).isEmpty();
        assertThat(Stream.of(FailureCode.values()).map(FailureCode::label).collect(Collectors.joining(" ")))
                .isEqualTo("invalid not_allowed no_group no_member group_needed group_exists member_exists not_lost"
                        + " conflict not_restored unsupported not_running no_address unavailable under_way failed");
    }
}
