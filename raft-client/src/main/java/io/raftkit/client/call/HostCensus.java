package io.raftkit.client.call;

import io.raftkit.client.admin.FailureCode;
import io.raftkit.client.protocol.Frame;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.UnreachableException;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * Sends a request once to every known host address. Hosts report their peers before they answer, so those peers are
 * asked too.
 */
public final class HostCensus<T> {
    private final Calls calls;
    private final Servers servers;
    private final Frame request;
    private final Function<Bytes, T> decoder;
    private final CompletableFuture<HostCensus<T>> end;
    private final long deadline;

    // Changed on the event loop.
    private final Set<GroupAttachment> asked = new HashSet<>();
    private final Map<NodeId, T> answers = new TreeMap<>();
    private final Map<NodeId, String> failures = new TreeMap<>();
    private final Set<NodeId> replaced = new HashSet<>();
    private boolean isRefusedByAll = true;
    private int pending;

    private HostCensus(Calls calls, Frame request, Function<Bytes, T> decoder) {
        this.calls = calls;
        this.servers = calls.servers();
        this.request = request;
        this.decoder = decoder;
        this.end = calls.newAnswer();
        this.deadline = calls.deadline();
    }

    /** Sends the request to all hosts, and collects their decoded answers. The future fails if no host answers. */
    public static <T> CompletableFuture<HostCensus<T>> take(Calls calls, Frame request, Function<Bytes, T> decoder) {
        HostCensus<T> census = new HostCensus<>(calls, request, decoder);
        Servers servers = calls.servers();
        Runnable stop = () -> census.end.completeExceptionally(servers.stopped());
        servers.onClose(stop);
        var _ = census.end.whenComplete((done, failure) -> servers.forget(stop));
        servers.schedule(Duration.ZERO, census::askNewHosts);
        return census.end;
    }

    public Map<NodeId, T> answers() {
        return answers;
    }

    /**
     * The hosts that have answered at none of their addresses, each with the reason. Omits a host that
     * {@linkplain GroupAttachment#isReplaced seems to be replaced}, unless {@code mentions} finds it in an answer.
     */
    public Map<NodeId, String> failures(BiPredicate<T, NodeId> mentions) {
        Map<NodeId, String> missed = new TreeMap<>(failures);
        missed.keySet()
                .removeIf(id ->
                        replaced.contains(id) && answers.values().stream().noneMatch(each -> mentions.test(each, id)));
        return missed;
    }

    private void askNewHosts() {
        servers.list().addHosts();
        for (GroupAttachment host : servers.list().all()) {
            if (asked.add(host)) {
                pending++;
                ask(host);
            }
        }
        if (pending > 0 || end.isDone()) {
            return;
        }
        boolean isAwaiting = !servers.client().addresses().withoutAddress().isEmpty();
        if (isAwaiting && servers.nanoTime() - deadline < 0) {
            servers.schedule(Router.CHECK_INTERVAL, this::askNewHosts);
        } else {
            asked.stream()
                    .filter(GroupAttachment::isReplaced)
                    .forEach(host -> replaced.add(host.server().id()));
            servers.client().groups().all().forEach(group -> retainLastHostsOf(group.servers()));
            servers.client().deliver(this::finish);
        }
    }

    /** If a group in use has no other hosts, these still count: a job could otherwise create the group again. */
    private void retainLastHostsOf(Servers group) {
        List<GroupAttachment> members = group.list().members();
        if (!group.cluster().equals(ClusterId.NONE) && members.stream().allMatch(GroupAttachment::isReplaced)) {
            members.forEach(host -> replaced.remove(host.server().id()));
        }
    }

    private void ask(GroupAttachment host) {
        var _ = new SingleCall<>(calls, request, host, reply -> decoder.apply(reply.body()))
                .send()
                .whenComplete((answer, failure) -> servers.schedule(Duration.ZERO, () -> {
                    NodeId id = host.server().id();
                    if (failure == null) {
                        answers.put(id, answer);
                    } else {
                        isRefusedByAll &= failure instanceof InvalidRequestException;
                        failures.putIfAbsent(id, String.valueOf(failure.getMessage()));
                    }
                    pending--;
                    askNewHosts();
                }));
    }

    private void finish() {
        failures.keySet().removeAll(answers.keySet());
        if (answers.isEmpty()) {
            String reason = String.join("; ", failures.values());
            end.completeExceptionally(
                    isRefusedByAll ? FailureCode.NOT_ALLOWED.failure(reason) : new UnreachableException(reason));
        } else {
            if (!servers.client().balancer().found().isEmpty()) {
                failures.remove(Balancer.ANY);
            }
            end.complete(this);
        }
    }
}
