package io.raftkit.bench.compare.measurement;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkit.bench.compare.UsageException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Where the members of a scenario run, and how their state is used. The record's components are fields of {@code
 * results.json}.
 *
 * @param processes whether each member has its own JVM; without clients, the load generator runs in the leader's
 * @param tls whether members connect with TLS
 * @param roundTripMillis delay that a proxy adds to each round trip between members; 0 for no proxy
 * @param randomKeys whether requests pick keys at random, and not in ascending order
 * @param filled whether each key is written before the warm-up; this is always done for reads
 * @param groups busy groups that share the keys and each server's port; 0 for a standalone node
 * @param idleGroups further groups, which get no requests
 * @param clients remote clients, each with its connection, in a further JVM; 0 for requests in the leader's process
 * @param spread whether the clients connect to all servers in turn, instead of the leader
 */
public record Setup(
        boolean processes,
        boolean tls,
        int roundTripMillis,
        boolean randomKeys,
        boolean filled,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int groups,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int idleGroups,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int clients,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean spread) {
    /** One JVM, plain TCP, ascending keys. */
    public static final Setup PLAIN = new Setup(false, false, 0, false, false);

    /**
     * A value filter for Jackson, which omits a property if the filter equals its value. This one equals
     * {@link #PLAIN}.
     */
    static final class Plain {
        @Override
        public boolean equals(@Nullable Object value) {
            return PLAIN.equals(value);
        }

        @Override
        public int hashCode() {
            return PLAIN.hashCode();
        }
    }

    public Setup {
        if (roundTripMillis < 0) {
            throw new UsageException("--round-trip must be at least 0, not " + roundTripMillis);
        }
        if (groups < 0 || idleGroups < 0) {
            throw new UsageException("--groups and --idle-groups must be at least 0");
        }
        if (clients < 0) {
            throw new UsageException("--clients must be at least 0, not " + clients);
        }
        if (groups > 0 && clients > 0) {
            throw new UsageException("--groups cannot be measured with --clients");
        }
        if (groups > 0 && processes) {
            throw new UsageException("--groups cannot be measured with --processes: the load generator must run in the"
                    + " same process as the leaders of all groups");
        }
    }

    /** The setup of standalone nodes. */
    public Setup(boolean processes, boolean tls, int roundTripMillis, boolean randomKeys, boolean filled) {
        this(processes, tls, roundTripMillis, randomKeys, filled, 0, 0, 0, false);
    }

    /**
     * A copy with these numbers of groups. If {@code busy} is 0, the nodes are standalone and {@code idle} is ignored.
     */
    public Setup withGroups(int busy, int idle) {
        return new Setup(
                processes, tls, roundTripMillis, randomKeys, filled, busy, busy == 0 ? 0 : idle, clients, spread);
    }

    /** A copy with {@code count} remote clients. If that is above 0, each server gets its own process. */
    public Setup withClients(int count) {
        return new Setup(
                processes || count > 0, tls, roundTripMillis, randomKeys, filled, groups, idleGroups, count, spread);
    }

    /** A copy whose clients connect to all servers in turn. */
    public Setup withSpreadClients() {
        return new Setup(processes, tls, roundTripMillis, randomKeys, filled, groups, idleGroups, clients, true);
    }

    /** The numbers of busy and idle groups as text, such as "100 groups beside 1,000 idle". */
    public String describeGroups() {
        if (groups == 0) {
            return "lone node";
        }
        return String.format(Locale.ROOT, "%,d %s", groups, groups == 1 ? "group" : "groups")
                + (idleGroups > 0 ? String.format(Locale.ROOT, " beside %,d idle", idleGroups) : "");
    }

    /** What differs from {@link #PLAIN}, each part after a comma. */
    public String describe() {
        return (processes ? ", processes" : "")
                + (groups > 0 ? ", " + describeGroups() : "")
                + (clients > 0 ? ", " + clients + (clients == 1 ? " client" : " clients") : "")
                + (spread ? " at all servers" : "")
                + (tls ? ", TLS" : "")
                + (roundTripMillis > 0 ? ", round trip " + roundTripMillis + " ms" : "")
                + (randomKeys ? ", random keys" : "")
                + (filled ? ", filled" : "");
    }
}
