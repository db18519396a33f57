package io.raftkit.server.groups;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.raftkit.client.admin.FailureCode;
import io.raftkit.client.admin.HostOperations;
import io.raftkit.client.admin.OtherHosts;
import io.raftkit.client.admin.WholeGroups;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.routes.CodedResponses;
import io.raftkit.server.routes.GroupPath;
import io.raftkit.server.routes.HttpAuthorizer;
import io.raftkit.server.routes.OtherServers;
import io.raftkit.server.setup.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Performs operations on hosts on behalf of one HTTP request. Calls the local host directly, and the other hosts with
 * the token of that request.
 */
record HostsOverHttp(HostView view, OtherServers others, HostOperations operations, HttpRequest request)
        implements WholeGroups.Hosts {
    /**
     * How many times to poll for the HTTP address of another host. If the cluster file does not list the address, it is
     * known only after that host has connected.
     */
    private static final int MAX_LOOKS_FOR_ADDRESS = 30;

    private static final Executor NEXT_LOOK =
            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, Runnable::run);

    @Override
    public Set<NodeId> known() {
        Set<NodeId> known = new TreeSet<>(atClientPorts().known());
        view.others().keySet().stream().filter(this::isReachable).forEach(known::add);
        return known;
    }

    @Override
    public boolean isReachable(NodeId host) {
        return others.address(host).isPresent();
    }

    /** Reaches other hosts at their client ports, for hosts that serve HTTP only on loopback, or not at all. */
    private OtherHosts atClientPorts() {
        return operations.atClientPorts(HttpAuthorizer.token(request));
    }

    @Override
    public CompletableFuture<List<NodeId>> members(NodeId host, GroupId group) {
        if (isSelf(host)) {
            return completedFuture(group).thenApply(operations::members);
        }
        HttpRequest get = new HttpRequest("GET", GroupPath.to(group), null, request.headers(), Bytes.EMPTY);
        return isReachable(host)
                ? passOn(host, get, 0).thenApply(HostsOverHttp::membersIn)
                : atClientPorts().members(host, group);
    }

    private static List<NodeId> membersIn(Bytes row) {
        try {
            return Json.readObject(row.toByteArray()).orElseThrow().get("members") instanceof List<?> ids
                    ? ids.stream().map(id -> NodeId.of(String.valueOf(id))).toList()
                    : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public CompletableFuture<?> create(NodeId host, GroupId group, List<Endpoint> members) {
        if (isSelf(host)) {
            return operations.create(group, members, OtherHosts.NONE); // WholeGroups has asked the other hosts
        }
        byte[] body = Json.write(
                Map.of("members", members.stream().map(Endpoint::toString).toList()));
        return passOn(host, local("PUT", group, Bytes.wrap(body)), MAX_LOOKS_FOR_ADDRESS);
    }

    @Override
    public CompletableFuture<?> remove(NodeId host, GroupId group) {
        return isSelf(host) ? operations.remove(group) : passOn(host, local("DELETE", group, Bytes.EMPTY), 0);
    }

    private boolean isSelf(NodeId host) {
        return host.equals(view.host().id());
    }

    private HttpRequest local(String method, GroupId group, Bytes body) {
        return new HttpRequest(method, GroupPath.to(group), GroupChanges.LOCAL, request.headers(), body);
    }

    private CompletableFuture<Bytes> passOn(NodeId to, HttpRequest passed, int looks) {
        if (looks > 0 && !isReachable(to)) {
            return CompletableFuture.runAsync(() -> {}, NEXT_LOOK).thenCompose(later -> passOn(to, passed, looks - 1));
        }
        return others.passOn(to, passed)
                .orElseGet(() -> failedFuture(FailureCode.NO_ADDRESS.failure(
                        "its HTTP address is not known: send the request there with ?local=true")))
                .thenApply(CodedResponses::bodyOf);
    }
}
