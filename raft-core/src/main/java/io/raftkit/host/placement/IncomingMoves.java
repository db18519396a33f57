package io.raftkit.host.placement;

import io.raftkit.consensus.HostMessage.MoveRequest;
import io.raftkit.consensus.HostMessage.MoveResponse;
import io.raftkit.deployment.Refusals;
import io.raftkit.host.GroupPlan;
import io.raftkit.host.Replica;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import io.raftkit.phrases.Log;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The receiving host's side of replica moves: creates an empty replica if the application sets up its group.
 *
 * <p>A late or repeated message must not bring back a replica that was removed. So only a request with a ticket creates
 * one. A ticket is a random number that this host issues for one move. It is single-use, and becomes invalid after a
 * timeout, a restart of the host, or any removal of the group's replica. A late request without a ticket only gets a
 * ticket, which the source ignores.
 */
final class IncomingMoves {
    private static final Log LOG = Log.of(IncomingMoves.class);
    private static final int TICKET_TIMEOUTS = 10;
    private static final int MAX_TICKETS = 1_000;
    private static final int MAX_CREATIONS = 16;
    private static final int MAX_REFUSAL_LENGTH = 1_000;

    private record Key(NodeId source, GroupId group, long move) {}

    private record Ticket(long number, long issuedAt) {}

    private final PlacementContext context;
    private final Function<GroupId, GroupPlan> setup;
    private final Function<MoveRequest, Optional<String>> objection;
    private final ProvisionalReplicas provisional;

    /** Also used by threads that remove and create replicas. */
    private final Map<Key, Ticket> tickets = new ConcurrentHashMap<>();

    private final Map<GroupId, Key> creating = new ConcurrentHashMap<>();

    /**
     * Creates the target's side.
     *
     * @param setup calls the application, which may block, and throws to refuse a group
     * @param objection returns the reason to refuse a replica, or empty to accept it
     */
    IncomingMoves(
            PlacementContext context,
            Function<GroupId, GroupPlan> setup,
            Function<MoveRequest, Optional<String>> objection,
            ProvisionalReplicas provisional) {
        this.context = context;
        this.setup = setup;
        this.objection = objection;
        this.provisional = provisional;
    }

    /**
     * Invalidates the tickets (single-use permits to create a replica) of a group whose replica was removed. Called on
     * any thread.
     */
    void removed(GroupId group) {
        tickets.keySet().removeIf(key -> key.group().equals(group));
    }

    void received(NodeId from, MoveRequest request) {
        GroupId group = request.group();
        Key key = new Key(from, group, request.move());
        long now = context.loop().nanoTime();
        tickets.entrySet()
                .removeIf(each -> !creating.containsValue(each.getKey())
                        && now - each.getValue().issuedAt() >= context.timeouts(TICKET_TIMEOUTS));
        Optional<Replica> running = context.replicas().running(group);
        Optional<String> refusal = objection.apply(request);
        if (refusal.isPresent()) {
            refuse(key, refusal.get());
        } else if (creating.containsKey(group)) {
            answer(key, 0, Incarnation.UNKNOWN, 0);
        } else if (running.isPresent()) {
            describe(key, running.get(), request.cluster());
        } else if (context.replicas().isStored(group)) {
            refuse(key, "its replica of that group does not run: start it or remove it");
        } else if (request.ticket() == MoveRequest.NO_TICKET) {
            issue(key, now);
        } else if (!isValid(key, request.ticket())) {
            refuse(key, "it has restarted or removed the replica since this move began");
        } else if (creating.size() < MAX_CREATIONS && provisional.hasOrder(key.move())) {
            // Without the order, this host would not delete the replica if the move failed.
            creating.put(group, key);
            var _ = provisional.expect(request.move()).whenComplete((nothing, failure) -> {
                Optional<String> obstacle =
                        failure == null ? objection.apply(request) : Optional.of(String.valueOf(failure.getMessage()));
                if (obstacle.isPresent()) {
                    refuse(key, obstacle.get());
                    endCreation(key);
                } else {
                    context.loop().executeApart(() -> create(key, request));
                }
            });
        } else {
            answer(key, 0, Incarnation.UNKNOWN, 0); // the source asks again
        }
    }

    private void issue(Key key, long now) {
        if (tickets.size() < MAX_TICKETS || tickets.containsKey(key)) {
            Ticket ticket = tickets.computeIfAbsent(key, _ -> new Ticket(context.nonce(), now));
            answer(key, ticket.number(), Incarnation.UNKNOWN, 0);
        }
    }

    private boolean isValid(Key key, long number) {
        Ticket ticket = tickets.get(key);
        return ticket != null && ticket.number() == number;
    }

    /**
     * Creates the replica and answers the source. Runs off the placement loop, because it calls the application and the
     * disk.
     */
    private void create(Key key, MoveRequest request) {
        try {
            Replica replica = context.replicas().createWaiting(setup.apply(key.group()), () -> {
                if (!isValid(key, request.ticket())) {
                    throw new IllegalStateException("the replica was removed since this move began");
                }
            });
            context.loop()
                    .execute(() ->
                            provisional.created(key.group(), replica.node().incarnation()));
            LOG.info(
                    "{} has created a replica of group {} for a move that {} has begun",
                    context.settings(),
                    key.group(),
                    key.source());
            describe(key, replica, request.cluster());
        } catch (RuntimeException e) {
            LOG.warn("{} refuses group {} from {}: {}", context.settings(), key.group(), key.source(), e.toString());
            refuse(key, e.getMessage() == null ? e.toString() : e.getMessage());
        } finally {
            context.loop().execute(() -> endCreation(key));
        }
    }

    private void endCreation(Key key) {
        tickets.remove(key);
        creating.remove(key.group());
        provisional.endCreation(key.group());
    }

    private void describe(Key key, Replica replica, ClusterId expected) {
        NodeStatus status = replica.node().monitor().status();
        ClusterId cluster = status.configuration().clusterId();
        Optional<Throwable> failure = replica.node().monitor().failure();
        String problem = status.role() == ServerRole.NEWCOMER
                ? replica.node().monitor().health().reason()
                : "";
        if (failure.isPresent()) {
            refuse(key, "its replica has failed: " + failure.get());
        } else if (Refusals.isTooOld(problem)) {
            refuse(key, problem);
        } else if (!cluster.equals(ClusterId.NONE) && !cluster.equals(expected)) {
            refuse(key, "it has a replica of another group with that name: remove that first");
        } else {
            context.loop()
                    .execute(
                            () -> provisional.offered(key.move(), replica.node().incarnation()));
            answer(key, 0, replica.node().incarnation(), status.lastApplied());
        }
    }

    private void answer(Key key, long ticket, Incarnation incarnation, long applied) {
        context.send(key.source(), new MoveResponse(key.move(), ticket, incarnation, applied, ""));
    }

    private void refuse(Key key, String reason) {
        String text = Endpoint.printable(reason.isEmpty() ? "no reason given" : reason);
        String cut = text.substring(0, Math.min(text.length(), MAX_REFUSAL_LENGTH));
        context.send(key.source(), new MoveResponse(key.move(), 0, Incarnation.UNKNOWN, 0, cut));
    }
}
