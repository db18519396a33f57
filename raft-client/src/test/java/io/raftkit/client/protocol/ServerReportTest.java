package io.raftkit.client.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.client.ServerReport;
import io.raftkit.client.ServerVersions;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerReportTest {
    /** Those clients read the configuration formats 2 and 3. In the report, the format follows the length. */
    @ParameterizedTest
    @CsvSource({"0, 0000001902", "1, 0000002103", "2, 0000002103", "3, 0000002103"})
    void clientsFromBeforeFeatureLevel2CanReadItAtEachLevel(int features, String lengthAndFormat) {
        Configuration configuration = new Configuration(ClusterId.NONE, List.of()).with(new Levels(features, 0));
        ServerReport report = new ServerReport(
                new NodeStatus(NodeId.of("n1"), ServerRole.FOLLOWER, 1, null, 1, 1, 1, 1, 0, configuration, 1),
                new NodeHealth(true, true, Duration.ZERO, ""),
                List.of());

        Bytes encoded = ServerReports.encode(report, null, List.of());

        assertThat(HexFormat.of().formatHex(encoded.toByteArray())).contains(lengthAndFormat);
        assertThat(ServerReports.decode(encoded)).isEqualTo(report);
    }

    @Test
    void versionsFollowTheReportThatEarlierReleasesReadAndWrite() {
        Configuration configuration = new Configuration(ClusterId.NONE, List.of());
        ServerReport report = new ServerReport(
                new NodeStatus(NodeId.of("n1"), ServerRole.FOLLOWER, 1, null, 1, 1, 1, 1, 0, configuration, 1),
                new NodeHealth(true, true, Duration.ZERO, ""),
                List.of());
        ServerVersions versions = new ServerVersions("0.4.0", new Levels(2, 7), 6, true);
        Bytes encoded = ServerReports.encode(report, versions, List.of());

        assertThat(encoded.toByteArray())
                .startsWith(ServerReports.encode(report, null, List.of()).toByteArray());
        assertThat(ServerReports.decode(encoded)).isEqualTo(report);
        assertThat(ServerReports.decodeVersions(encoded)).contains(versions);
        assertThat(ServerReports.decodeSpare(encoded)).isFalse();
        assertThat(ServerReports.decodeVersions(ServerReports.encode(report, null, List.of())))
                .isEmpty();
    }

    @Test
    void versionOfAHostFollowsTheReportOfEarlierReleases() {
        byte[] earlier = HexFormat.of().parseHex("00016100016200000000");
        Bytes encoded = HostReports.encode(HostReports.decode(Bytes.wrap(earlier)), List.of());

        assertThat(encoded.toByteArray()).startsWith(earlier);
        assertThat(HostReports.decodeVersion(encoded)).contains(RaftKitVersion.current());
        assertThat(HostReports.decodeVersion(Bytes.wrap(earlier))).isEmpty();
    }

    @Test
    void risksOfAnyLengthFollowTheVersionAndEarlierReleasesHaveNone() {
        Bytes earlier = Bytes.wrap(HexFormat.of().parseHex("00016100016200000000"));
        Bytes encoded = HostReports.encode(
                HostReports.decode(earlier), List.of(new Risk(Risk.Kind.DAMAGE, "x".repeat(100_000))));

        assertThat(HostReports.decodeRisks(encoded)).containsExactly(new Risk(Risk.Kind.DAMAGE, "x".repeat(2000)));
        assertThat(HostReports.decodeRisks(earlier)).isEmpty();
    }
}
