package io.raftkit.client.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.client.ServerReport;
import io.raftkit.client.ServerVersions;
import io.raftkit.client.verdict.StatusReply;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftKitVersion;
import io.raftkit.model.Risk;
import io.raftkit.model.ServerRole;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServerReportTest {
    private static final StatusReply REPLY = new StatusReply(
            new ServerReport(
                    new NodeStatus(
                            NodeId.of("n1"),
                            ServerRole.FOLLOWER,
                            1,
                            null,
                            1,
                            1,
                            1,
                            1,
                            0,
                            new Configuration(ClusterId.NONE, List.of()).with(new Levels(3, 0)),
                            1),
                    new NodeHealth(true, true, Duration.ZERO, ""),
                    List.of(NodeId.of("n2"))),
            new ServerVersions("0.9.0", new Levels(3, 7), 6, true),
            List.of(new Risk(Risk.Kind.DAMAGE, "x")),
            true);

    @Test
    void replyIsReadAsItWasWritten() {
        assertThat(ServerReports.decode(ServerReports.encode(REPLY))).isEqualTo(REPLY);
    }

    @Test
    void versionOfAHostFollowsItsReport() {
        byte[] report = HexFormat.of().parseHex("00016100016200000000");
        Bytes encoded = HostReports.encode(HostReports.decode(Bytes.wrap(report)), List.of());

        assertThat(encoded.toByteArray()).startsWith(report);
        assertThat(HostReports.decodeVersion(encoded)).isEqualTo(RaftKitVersion.current());
    }

    @Test
    void risksOfAnyLengthFollowTheVersion() {
        Bytes report = Bytes.wrap(HexFormat.of().parseHex("00016100016200000000"));
        Bytes encoded = HostReports.encode(
                HostReports.decode(report), List.of(new Risk(Risk.Kind.DAMAGE, "x".repeat(100_000))));

        assertThat(HostReports.decodeRisks(encoded)).containsExactly(new Risk(Risk.Kind.DAMAGE, "x".repeat(2000)));
    }
}
