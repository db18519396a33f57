package io.raftkit.client.access;

import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.phrases.Log;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Logs every administrative call, and refused requests subject to a rate limit. Thread-safe. */
public final class AuditLog {
    static final int REFUSALS_PER_MINUTE = 20;

    private static final Log LOG = Log.named("io.raftkit.audit");
    private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_APPLICANTS = 1000;
    private static final int MAX_CHARACTERS = 200;

    private final NodeId server;
    private final Consumer<String> warnings;
    private final LongSupplier nanoTime;

    // Guarded by this object.
    private final Set<String> logged = new HashSet<>();
    private final Map<String, Long> admittedAt = new HashMap<>();
    private long firstRefusalAt;
    private long refusals;

    AuditLog(NodeId server) {
        this(server, LOG::warn, System::nanoTime);
    }

    /** Creates a log that passes its warnings to {@code warnings}, and reads the time from {@code nanoTime}. */
    public AuditLog(NodeId server, Consumer<String> warnings, LongSupplier nanoTime) {
        this.server = server;
        this.warnings = warnings;
        this.nanoTime = nanoTime;
    }

    /** Formats a caller's address for a log line. */
    public static String origin(@Nullable SocketAddress caller) {
        return caller instanceof InetSocketAddress socket ? socket.getHostString() : String.valueOf(caller);
    }

    /** Logs an administrative call that was allowed. */
    public void called(String what, Role role, String from, String outcome) {
        LOG.info(line(what, role, from, outcome));
    }

    /**
     * Logs that a node may join. Identical lines are logged at most once a minute, because the node repeats its request
     * for every group.
     */
    public synchronized void admitted(String what, String from) {
        long now = nanoTime.getAsLong();
        admittedAt.values().removeIf(time -> now - time >= MINUTE);
        if (admittedAt.size() < MAX_APPLICANTS && admittedAt.putIfAbsent(what + " " + from, now) == null) {
            called(what, Role.JOIN, from, "allowed");
        }
    }

    /** Logs a refused request, subject to the rate limit. {@code role} is null if the caller has no role. */
    public synchronized void refused(String what, @Nullable Role role, String from, String reason) {
        reportOmitted();
        if (refusals++ == 0) {
            firstRefusalAt = nanoTime.getAsLong();
        }
        String line = line(what, role, from, "refused: " + reason);
        if (logged.size() < REFUSALS_PER_MINUTE && logged.add(line)) {
            warnings.accept(line);
        }
    }

    synchronized void reportOmitted() {
        if (nanoTime.getAsLong() - firstRefusalAt >= MINUTE) {
            if (refusals > logged.size()) {
                warnings.accept(
                        server + ": refused " + (refusals - logged.size()) + " further requests within a minute");
            }
            refusals = 0;
            logged.clear();
        }
    }

    private String line(String what, @Nullable Role role, String from, String outcome) {
        return server + ": " + shown(what) + ", role " + (role == null ? "none" : role.word()) + ", from " + shown(from)
                + ": " + shown(outcome);
    }

    /** Truncates and escapes a text, because remote callers control parts of it. */
    private static String shown(String text) {
        return Endpoint.printable(
                text.length() > MAX_CHARACTERS ? text.substring(0, MAX_CHARACTERS) + ".." : text.strip());
    }
}
