package io.raftkit.client.call;

import io.raftkit.client.protocol.ClientHandshake.Remedy;
import io.raftkit.client.protocol.Frame;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.RaftException;
import io.raftkit.error.ReadTimeoutException;
import io.raftkit.error.UnreachableException;
import io.raftkit.phrases.Durations;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls without a fixed target to the current server, and decides when to fail over. The router switches only to
 * a server that has accepted a connection, so an unresponsive server or a rejected token delays no call. Used on the
 * event loop.
 */
public final class Router {
    /**
     * The period of the router's checks. Short timeouts are counted in checks rather than in clock time, so that a
     * pause of this process does not look like an unresponsive server.
     */
    public static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    /** While calls wait for a connection, all servers are dialled this often. */
    private static final int CHECKS_PER_DIAL = 5;

    /** For how many checks the router avoids a server that has failed a call, even if that server is the leader. */
    private static final int SHUNNED_AFTER_FAILURE = 10;

    /** For how many checks the router avoids a stalled server. Longer, because another stall is slow to detect. */
    private static final int SHUNNED_AFTER_STALL = 100;

    private static final Duration LEADER_REDIAL = Duration.ofSeconds(1);

    private final Servers servers;
    private final ServerList list;
    private final StallDetector stalls;
    private final RecoveryWatch recovery;
    private final CallQueue queue = new CallQueue();

    /** For each avoided server, the check at which the router may return to it. */
    private final Map<GroupAttachment, Long> shunned = new HashMap<>();

    /** The server that currently gets the calls. Read on any thread. */
    private volatile GroupAttachment present;

    /** Whether the current server has failed, and is used only until another one is usable. */
    private boolean isLeaving;

    /** Whether the current server has reported the leader, or answered a call, since the router switched to it. */
    private boolean isLeaderFresh;

    /**
     * Set after {@link Servers} is marked closed, so that final requests, such as closing a session, are still sent.
     */
    private volatile boolean isClosed;

    /** Whether the calls have last failed because no host has the group. Read on any thread. */
    private volatile boolean isGroupUnknown;

    /** Whether a call was submitted since {@link #releaseIfUnused} last ran. */
    private boolean wasUsed;

    /** Whether the checks of the group {@code default} are paused until the next call or server update. */
    private boolean isResting;

    private boolean isChecking;
    private long checks;

    Router(Servers servers, ServerList list) {
        this.servers = servers;
        this.list = list;
        this.recovery = new RecoveryWatch(list, servers.options().requestTimeout());
        this.stalls = new StallDetector(servers, list, recovery::clusterWorks);
        this.present = list.all().getFirst();
    }

    GroupAttachment present() {
        return present;
    }

    StallDetector stalls() {
        return stalls;
    }

    boolean isGroupUnknown() {
        return isGroupUnknown;
    }

    /** Whether each server has failed or knows no leader. Old failures alone say nothing: the servers may be back. */
    boolean isLeaderless() {
        return list.all().stream().allMatch(each -> each.hasFailed() || each.knowsNoLeader())
                && list.all().stream().anyMatch(each -> each.isOpen() || each.hasFailedWithin(LEADER_REDIAL));
    }

    /** Queues and sends new calls. After {@link #close}, fails them instead, and may then run on any thread. */
    void take(List<Call> calls) {
        if (isClosed) {
            calls.forEach(call -> call.failed(servers.stopped()));
            return;
        }
        wasUsed = true;
        for (Call call : calls) {
            if (call.target == null) {
                queue.add(call);
            } else {
                call.target.add(call);
            }
        }
        checkLater();
        dispatch();
        if (isStranded()) {
            isGroupUnknown = false;
            (present.hasFailed() || present.isOpen() ? list.all() : List.of(present)).forEach(GroupAttachment::connect);
            failIfStranded();
        }
    }

    /** Writes as many queued calls as the current server accepts now, after failing over if necessary. */
    void dispatch() {
        if (isLeaving || !present.isUsable()) {
            moveToNextUsable();
        }
        if (present.isUsable()) {
            present.write(queue);
        }
    }

    private void moveToNextUsable() {
        List<GroupAttachment> all = list.all();
        int at = all.indexOf(present);
        for (int i = 1; i <= all.size(); i++) {
            GroupAttachment next = all.get((at + i) % all.size());
            if (!next.equals(present) && next.isUsable() && !next.isSilentFor(stalls.patience())) {
                moveTo(next);
                return;
            }
        }
    }

    private void moveTo(GroupAttachment next) {
        boolean wasUsable = present.isUsable();
        present = next;
        isLeaving = false;
        isLeaderFresh = false;
        if (wasUsable) {
            returnToSessions();
        }
    }

    /**
     * Fails queued session commands, which would overtake those sent to the previous server. The sessions resend all of
     * them in order.
     */
    private void returnToSessions() {
        queue.remove(call -> call.session() != Call.NO_SESSION)
                .forEach(call ->
                        call.failed(new UnreachableException("the request was not sent: its server has changed")));
    }

    /** Whether calls are queued, the current server is not usable, and no connection attempt is in progress. */
    private boolean isStranded() {
        return !queue.isEmpty() && !present.isUsable() && list.all().stream().noneMatch(GroupAttachment::isConnecting);
    }

    private void failIfStranded() {
        if (isStranded()) {
            list.addHosts().forEach(GroupAttachment::connect);
        }
        if (isStranded() && !servers.isClosed()) {
            Search.Verdict verdict = Search.conclude(servers);
            isGroupUnknown = verdict.isUnknownGroup();
            queue.remove(call -> true).forEach(call -> call.failed(verdict.failure()));
        }
    }

    /** A server has accepted a connection. */
    void opened() {
        endRest();
        isGroupUnknown = false;
        followLeader();
        dispatch();
        dialUntriedOrFail();
    }

    /** A connection, or the attempt to make one, has ended. */
    void ended(GroupAttachment server, boolean wasOpen) {
        if (servers.isClosed()) {
            return;
        }
        endRest();
        if (Balancer.isAny(server.server())) {
            list.replaceUnnamed();
        }
        if (wasOpen && server.equals(present)) {
            returnToSessions();
            if (isChecking) { // the default group reconnects even while idle, to keep learning of new members
                list.all().forEach(GroupAttachment::connect);
            }
        }
        if (recovery.isCertain() || servers.choice().isSuperseded()) {
            servers.closeAfterRecovery();
        } else {
            dispatch();
            dialUntriedOrFail();
        }
    }

    private void dialUntriedOrFail() {
        if (!queue.isEmpty() && !present.isUsable()) {
            list.all().stream()
                    .filter(each -> !each.hasFailedWithin(CHECK_INTERVAL.multipliedBy(CHECKS_PER_DIAL)))
                    .forEach(GroupAttachment::connect);
            failIfStranded();
        }
    }

    /** A server has answered a call that any server could have taken; {@code failure} is null after a success. */
    void replied(GroupAttachment server, @Nullable RaftException failure) {
        if (failure != null && isOfServer(failure)) {
            shun(server, SHUNNED_AFTER_FAILURE);
            if (server.equals(present)) {
                isLeaving = true;
                list.all().forEach(GroupAttachment::connect);
                dispatch();
            }
        } else if (server.equals(present)) {
            isLeaving = false;
            isLeaderFresh = true;
        }
    }

    private static boolean isOfServer(RaftException failure) {
        return failure instanceof UnreachableException
                || failure instanceof NotLeaderException
                || failure instanceof OutcomeUnknownException
                || failure instanceof ReadTimeoutException;
    }

    private void shun(GroupAttachment server, int time) {
        shunned.merge(server, checks + time, Math::max);
    }

    void leaderReported(GroupAttachment server) {
        endRest();
        if (server.equals(present)) {
            isLeaderFresh = true;
            followLeader();
        }
        dispatch(); // the server may have just joined the cluster, and so have become usable
    }

    /** Called after a member list has arrived. Retries the switch to the leader, whose address may be new. */
    void membersLearned() {
        if (present.isAtHost()) {
            followLeader();
        }
    }

    /**
     * Switches to the leader. With standalone nodes, the client does not leave a working configured server for a
     * discovered address, which it may not be allowed to use. With hosts it does, because otherwise the traffic of all
     * groups would pass through the few configured hosts.
     */
    private void followLeader() {
        String leader = present.leader();
        if (!isLeaderFresh || leader.equals(present.server().id().value())) {
            return;
        }
        for (GroupAttachment each : list.all()) {
            if (each.server().id().value().equals(leader)
                    && (each.isListed() || !present.isListed() || present.isAtHost())
                    && !shunned.containsKey(each)) {
                if (each.isUsable()) {
                    moveTo(each);
                    return;
                } else if (!each.hasFailedWithin(LEADER_REDIAL)
                        && servers.client().balancer().allowsOptionalSearch(each.server())) {
                    each.connect();
                }
            }
        }
    }

    private void endRest() {
        if (isResting) {
            checkLater();
        }
    }

    /** Whether checks can pause: the client is connected to the leader, and no reply is outstanding. */
    private boolean mayRest() {
        return isIdle()
                && !isLeaving
                && stalls.isAtRest()
                && present.isUsable()
                && present.leader().equals(present.server().id().value())
                && list.all().stream()
                        .noneMatch(each -> each.hasCalls() || each.isSilentFor(0) || each.needs(Remedy.NEW_CLIENT));
    }

    private void checkLater() {
        isResting = false;
        if (!isChecking) {
            isChecking = true;
            servers.schedule(CHECK_INTERVAL, this::check);
        }
    }

    /**
     * Whether no call needs checks. Event watches do not count: a host fails the watches that it cannot serve, and an
     * unresponsive connection is closed anyway.
     */
    private boolean isIdle() {
        return queue.isEmpty() && shunned.isEmpty() && list.all().stream().noneMatch(GroupAttachment::isBusy);
    }

    /**
     * Detaches the group from its hosts if it has been idle since this method last ran. The next call attaches it
     * again.
     */
    void releaseIfUnused() {
        if (!wasUsed && !isChecking && list.all().stream().noneMatch(GroupAttachment::hasCalls)) {
            list.all().forEach(GroupAttachment::release);
        }
        wasUsed = false;
    }

    private void check() {
        isChecking = false;
        if (servers.isClosed() || isResting) {
            return;
        }
        if (servers.isQuietWhenIdle() && isIdle()) {
            stalls.forget();
            checkRecovery();
            return;
        }
        checkLater();
        if (servers.client().isBehind()) {
            return; // reading is paused, so silence says nothing about the servers
        }
        checks++;
        shunned.values().removeIf(until -> until <= checks);
        long now = servers.nanoTime();
        boolean hasTimedOut = false;
        for (GroupAttachment each : list.all()) {
            hasTimedOut |= each.check(now);
        }
        expireQueued(now);
        if (servers.group().equals(Frame.HOST)) {
            return; // each call to a host is addressed to one server, so there is no failover
        }
        stalls.check(present, hasTimedOut).forEach(this::leave);
        followLeader();
        dispatch();
        if (!queue.isEmpty() && !present.isUsable() && checks % CHECKS_PER_DIAL == 0) {
            list.addHosts(); // an unresponsive server must not delay the search
            list.all().forEach(GroupAttachment::connect);
            failIfStranded();
        } else if (isLeaving && checks % CHECKS_PER_DIAL == 0) {
            list.addHosts().forEach(GroupAttachment::connect); // the replica may not know that its group has moved
        }
        checkRecovery();
        isResting = !servers.isQuietWhenIdle() && mayRest();
    }

    private void checkRecovery() {
        if (recovery.check()) {
            servers.closeAfterRecovery();
        }
    }

    private void expireQueued(long now) {
        boolean isUsable = present.isUsable();
        List<Call> ended = queue.remove(call -> call.answer().isDone()
                || (now - call.deadline >= 0 && (!isUsable || call.session() == Call.NO_SESSION)));
        if (!ended.isEmpty()) {
            Duration time = servers.options().requestTimeout();
            String reason = isUsable
                    ? "the request was not sent within " + Durations.text(time) + ": the link to " + present.name()
                            + " is too slow"
                    : "no connection within " + Durations.text(time) + ": " + list.problems();
            ended.forEach(call -> call.failed(new UnreachableException(reason)));
        }
    }

    private void leave(StallDetector.Stall stall) {
        GroupAttachment server = stall.server();
        shun(server, SHUNNED_AFTER_STALL);
        if (server.equals(present)) {
            servers.log().info(server + ": " + stall.reason() + "; moving to " + stall.better());
            moveTo(stall.better());
        }
        server.abandon(stall.reason(), !server.isSilentFor(stalls.patience()));
    }

    /** Fails all calls, because the client is closed. */
    void close() {
        isClosed = true;
        queue.remove(call -> true).forEach(call -> call.failed(servers.stopped()));
        list.all().forEach(server -> server.close(Servers.CLOSED));
    }
}
