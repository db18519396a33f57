package io.raftkit.server;

import io.raftkit.model.Endpoint;
import io.raftkit.transport.netty.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Distinguishes members that are not started yet from running members that this node cannot reach. In the first case a
 * leaderless node must pass the readiness probe, or a one-by-one start would never reach a quorum. In the second case
 * the probe must fail, so that a faulty rollout stops.
 *
 * <p>Two signs show that a member runs although it is not connected: it listens at its address, or it is an earlier pod
 * of the same StatefulSet. Kubernetes starts pods in ascending order and updates them in descending order, so the
 * second sign also works behind a firewall or without DNS.
 */
final class AbsentMembers {
    private static final Pattern POD = Pattern.compile("([^.]+)-([0-9]{1,6})\\..*");
    private static final int CONNECT_MILLIS = 2_000;

    /**
     * A probe connection that stays open this long has reached a node, which waits for the caller's first message. A
     * proxy without a node behind it closes the connection sooner.
     */
    private static final int SILENCE_MILLIS = 300;

    /**
     * How long {@link #areNotStarted} waits for its connection attempts. Shorter than the default timeout of a
     * Kubernetes probe.
     */
    private static final int ANSWER_MILLIS = 500;

    private final Endpoint self;
    private final Executor threads;

    // Guarded by this object.
    private CompletableFuture<Boolean> check = CompletableFuture.completedFuture(false);
    private boolean lastResult;

    /** The tasks for {@code threads} block, and run one at a time. */
    AbsentMembers(Endpoint self, Executor threads) {
        this.self = self;
        this.threads = threads;
    }

    /**
     * Whether some members are not connected, and none of those seems to run. If the check times out, returns the
     * previous result.
     *
     * @param others the other members
     * @param missing those of them that are not connected
     */
    synchronized CompletableFuture<Boolean> areNotStarted(List<Endpoint> others, List<Endpoint> missing) {
        if (missing.isEmpty() || lacksEarlierPod(others, missing)) {
            return CompletableFuture.completedFuture(false);
        }
        if (check.isDone()) {
            lastResult = check.join();
            check = CompletableFuture.supplyAsync(() -> missing.stream().noneMatch(AbsentMembers::listens), threads);
        }
        return check.copy().completeOnTimeout(lastResult, ANSWER_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Whether a pod with a lower ordinal than this one is missing. Pods are named {@code SET-0.SERVICE},
     * {@code SET-1.SERVICE} and so on.
     */
    private boolean lacksEarlierPod(List<Endpoint> others, List<Endpoint> missing) {
        Matcher own = POD.matcher(self.address());
        return own.matches()
                && ordinals(own.group(1), others).anyMatch(ordinal -> ordinal == 0)
                && ordinals(own.group(1), missing).anyMatch(ordinal -> ordinal < Integer.parseInt(own.group(2)));
    }

    private static IntStream ordinals(String set, List<Endpoint> members) {
        return members.stream()
                .map(member -> POD.matcher(member.address()))
                .filter(pod -> pod.matches() && pod.group(1).equals(set))
                .mapToInt(pod -> Integer.parseInt(pod.group(2)));
    }

    private static boolean listens(Endpoint member) {
        try {
            HostPort address = HostPort.parse(member.address());
            return Stream.of(InetAddress.getAllByName(address.host()))
                    .anyMatch(each -> listens(new InetSocketAddress(each, address.port())));
        } catch (UnknownHostException | IllegalArgumentException e) {
            return false;
        }
    }

    private static boolean listens(InetSocketAddress address) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(address, CONNECT_MILLIS);
            socket.setSoTimeout(SILENCE_MILLIS);
            try {
                return socket.getInputStream().read() >= 0;
            } catch (SocketTimeoutException staysOpen) {
                return true;
            }
        } catch (IOException e) {
            return false;
        }
    }
}
