package io.raftkit.client;

import io.raftkit.Administration;
import io.raftkit.client.call.AnyServerCall;
import io.raftkit.client.call.Calls;
import io.raftkit.client.call.RemoteBackup;
import io.raftkit.client.call.SingleCall;
import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.Frame.Kind;
import io.raftkit.client.protocol.ServerReports;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.spi.SnapshotStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Administers a cluster from another process. Every client may ask for the status of servers. Other requests need the
 * administrator token, see {@link ClientPortOptions#tokens(String, String, String)}.
 *
 * <p>A change that takes longer than {@code requestTimeout} fails with {@code OutcomeUnknownException} and continues:
 * ask for the status.
 */
public final class RemoteAdministration implements Administration {
    private final Calls calls;

    RemoteAdministration(Calls calls) {
        this.calls = calls;
    }

    /** Describes a server. Fails with {@code UnreachableException} at once if it does not run. */
    public CompletableFuture<ServerReport> report(NodeId server) {
        return askOnce(server, Frame.request(Kind.STATUS, Bytes.EMPTY), reply -> ServerReports.decode(reply.body()));
    }

    /** The versions of a server; empty if it runs a release before 0.4.0. Fails like {@link #report}. */
    public CompletableFuture<Optional<ServerVersions>> versions(NodeId server) {
        return askOnce(
                server, Frame.request(Kind.STATUS, Bytes.EMPTY), reply -> ServerReports.decodeVersions(reply.body()));
    }

    @Override
    public CompletableFuture<NodeStatus> status() {
        return AnyServerCall.ask(
                calls,
                Frame.request(Kind.STATUS, Bytes.EMPTY),
                reply -> ServerReports.decode(reply.body()).status());
    }

    @Override
    public CompletableFuture<Long> changeMembership(Configuration target, long expectedConfigurationIndex) {
        return AnyServerCall.ask(
                calls, new Frame(Kind.MEMBERS, 0, expectedConfigurationIndex, "", target.encode()), Frame::value);
    }

    @Override
    public CompletableFuture<Long> changeMembers(UnaryOperator<Configuration> change) {
        CompletableFuture<Long> answer = calls.newChange(); // a dependent stage would claim that cancel withdraws it
        var unused = Administration.super
                .changeMembers(change)
                .handle((index, failure) ->
                        failure == null ? answer.complete(index) : answer.completeExceptionally(failure));
        return answer;
    }

    @Override
    public CompletableFuture<Void> transferLeadership() {
        return transfer("");
    }

    @Override
    public CompletableFuture<Void> transferLeadership(NodeId target) {
        return transfer(target.value());
    }

    @SuppressWarnings("NullAway") // null is the only value of Void
    private CompletableFuture<Void> transfer(String target) {
        return AnyServerCall.ask(calls, new Frame(Kind.TRANSFER, 0, 0, target, Bytes.EMPTY), reply -> null);
    }

    /** Takes a snapshot on a server, and returns the index of its last entry. See {@code RaftNode.snapshot}. */
    public CompletableFuture<Long> snapshot(NodeId server) {
        return askOnce(server, Frame.request(Kind.SNAPSHOT, Bytes.EMPTY), Frame::value);
    }

    /**
     * {@inheritDoc}
     *
     * <p>Asks one server after the other, until one makes the backup. If none does, the future fails with their
     * reasons: as {@code InvalidRequestException} if all refuse this client or are of an earlier release, otherwise as
     * {@code UnreachableException}.
     */
    @Override
    public CompletableFuture<SnapshotStream> backup() {
        return RemoteBackup.openAtAny(calls, this::status);
    }

    /** Makes a {@linkplain #backup() backup} at this server, which need not lead. */
    public CompletableFuture<SnapshotStream> backup(NodeId server) {
        return RemoteBackup.openAt(calls, server);
    }

    private <T> CompletableFuture<T> askOnce(NodeId server, Frame request, Function<Frame, T> result) {
        return new SingleCall<>(calls, request, calls.servers().get(server), result).send();
    }
}
