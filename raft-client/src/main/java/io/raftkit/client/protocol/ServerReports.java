package io.raftkit.client.protocol;

import io.raftkit.RaftNode;
import io.raftkit.client.ServerReport;
import io.raftkit.client.ServerVersions;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeGauges;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftKitVersion;
import io.raftkit.model.Risk;
import io.raftkit.model.ServerRole;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates, encodes and decodes a {@link ServerReport}. */
public final class ServerReports {
    /**
     * The newest format of a configuration that clients from before feature level 2 can read. The next format has the
     * same layout, so it can be relabelled: its higher number only keeps servers of those releases out of the cluster.
     */
    private static final int CONFIGURATION_FORMAT = 3;

    private ServerReports() {}

    /** The encoded report of a node, with its versions, its risks, and whether it is a spare. */
    public static Bytes describe(RaftNode node) {
        Bytes report = encode(
                of(node),
                new ServerVersions(
                        RaftKitVersion.current(),
                        node.supportedLevels(),
                        node.declaredVersion(),
                        node.awaitsConfirmation()),
                node.risks());
        byte[] whole = Arrays.copyOf(report.toByteArray(), report.length() + 1);
        whole[report.length()] = (byte) (node.isSpare() ? 1 : 0);
        return Bytes.wrap(whole);
    }

    static ServerReport of(RaftNode node) {
        return new ServerReport(
                node.status(),
                node.health(),
                node.gauges().peers().stream()
                        .filter(NodeGauges.Peer::isConnected)
                        .map(NodeGauges.Peer::id)
                        .toList());
    }

    /**
     * Encodes a report. If {@code versions} is null, the risks are left out too, which gives the format of 0.3.0. Later
     * releases may only append to the format.
     */
    static Bytes encode(ServerReport report, @Nullable ServerVersions versions, List<Risk> risks) {
        NodeStatus status = report.status();
        NodeHealth health = report.health();
        List<NodeId> connected = report.connected();
        ByteArrayOutputStream encoded = new ByteArrayOutputStream();
        try (DataOutputStream target = new DataOutputStream(encoded)) {
            NodeId leader = status.leader();
            target.writeUTF(status.id().value());
            target.writeUTF(status.role().name());
            target.writeLong(status.term());
            target.writeUTF(leader == null ? "" : leader.value());
            target.writeLong(status.commitIndex());
            target.writeLong(status.lastApplied());
            target.writeLong(status.firstIndex());
            target.writeLong(status.lastIndex());
            target.writeLong(status.snapshotIndex());
            byte[] configuration = status.configuration().encode().toByteArray();
            configuration[0] = (byte) Math.min(configuration[0], CONFIGURATION_FORMAT);
            target.writeInt(configuration.length);
            target.write(configuration);
            target.writeLong(status.configurationIndex());
            target.writeBoolean(health.isLive());
            target.writeBoolean(health.isReady());
            target.writeLong(health.withoutLeader().toNanos());
            target.writeUTF(health.reason());
            target.writeInt(connected.size());
            for (NodeId each : connected) {
                target.writeUTF(each.value());
            }
            target.writeUTF(health.cause().name());
            if (versions != null) {
                target.writeUTF(versions.raftKit());
                target.writeInt(versions.supported().features());
                target.writeInt(versions.supported().application());
                target.writeInt(versions.declaredVersion());
                target.writeBoolean(versions.awaitsConfirmation());
                RiskReports.write(risks, target);
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("this status cannot be sent: " + e.getMessage(), e);
        }
        return Bytes.wrap(encoded.toByteArray());
    }

    /**
     * Reads the result of {@link #encode}.
     *
     * @throws IllegalArgumentException if the bytes are not a report
     */
    public static ServerReport decode(Bytes encoded) {
        return read(new DataInputStream(encoded.asInputStream()));
    }

    /** The versions that follow a report; empty from a server before 0.4.0. */
    public static Optional<ServerVersions> decodeVersions(Bytes encoded) {
        try (DataInputStream source = new DataInputStream(encoded.asInputStream())) {
            var unused = read(source);
            return versions(source);
        } catch (IOException e) {
            throw new IllegalArgumentException("a server's report is truncated: cannot read its versions", e);
        }
    }

    /** The risks that follow a report; none from a server before 0.4.0. */
    public static List<Risk> decodeRisks(Bytes encoded) {
        try (DataInputStream source = new DataInputStream(encoded.asInputStream())) {
            return readThroughRisks(source);
        } catch (IOException e) {
            throw new IllegalArgumentException("a server's report is truncated: cannot read its risks", e);
        }
    }

    /** Whether the server is a spare; false from a server before 0.7.0. */
    public static boolean decodeSpare(Bytes encoded) {
        try (DataInputStream source = new DataInputStream(encoded.asInputStream())) {
            var unused = readThroughRisks(source);
            return source.read() == 1;
        } catch (IOException e) {
            throw new IllegalArgumentException("a server's report is truncated", e);
        }
    }

    private static List<Risk> readThroughRisks(DataInputStream source) throws IOException {
        var unused = read(source);
        return versions(source).isEmpty() ? List.of() : RiskReports.read(source);
    }

    private static Optional<ServerVersions> versions(DataInputStream source) throws IOException {
        return source.available() == 0
                ? Optional.empty()
                : Optional.of(new ServerVersions(
                        source.readUTF(),
                        new Levels(source.readInt(), source.readInt()),
                        source.readInt(),
                        source.readBoolean()));
    }

    private static ServerReport read(DataInputStream source) {
        try {
            NodeStatus status = status(source);
            NodeHealth health = new NodeHealth(
                    source.readBoolean(), source.readBoolean(), Duration.ofNanos(source.readLong()), source.readUTF());
            List<NodeId> connected = new ArrayList<>();
            for (int left = source.readInt(); left > 0; left--) {
                connected.add(NodeId.of(source.readUTF()));
            }
            return new ServerReport(
                    status, source.available() > 0 ? withCause(health, source.readUTF()) : health, connected);
        } catch (IOException e) {
            throw new IllegalArgumentException("the status of a server is incomplete", e);
        }
    }

    /** Sets the cause with this name. If this release does not know the name, {@code health} keeps its cause. */
    private static NodeHealth withCause(NodeHealth health, String name) {
        NodeHealth.Cause cause = Stream.of(NodeHealth.Cause.values())
                .filter(each -> each.name().equals(name))
                .findAny()
                .orElse(health.cause());
        return new NodeHealth(health.isLive(), health.isReady(), health.withoutLeader(), health.reason(), cause);
    }

    private static NodeStatus status(DataInputStream source) throws IOException {
        NodeId id = NodeId.of(source.readUTF());
        ServerRole role = ServerRole.valueOf(source.readUTF());
        long term = source.readLong();
        String leader = source.readUTF();
        return new NodeStatus(
                id,
                role,
                term,
                leader.isEmpty() ? null : NodeId.of(leader),
                source.readLong(),
                source.readLong(),
                source.readLong(),
                source.readLong(),
                source.readLong(),
                Configuration.decode(Bytes.wrap(source.readNBytes(source.readInt()))),
                source.readLong());
    }
}
