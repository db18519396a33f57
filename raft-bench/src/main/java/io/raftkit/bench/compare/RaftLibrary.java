package io.raftkit.bench.compare;

import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;

/**
 * A Raft library that can be measured. {@link ServiceLoader} finds the implementations, so that the other libraries can
 * live in a module that is only downloaded on request.
 */
public interface RaftLibrary {
    /**
     * Version and configuration of a library, saved with every result.
     *
     * @param version the version of the library
     * @param durability what a server writes and syncs before it acknowledges an entry
     * @param transport what carries messages between servers
     * @param checksum which parts of the log and of messages have a checksum
     * @param tuning settings that differ from the library's defaults, with the default or the reason
     */
    record Settings(String version, String durability, String transport, String checksum, String tuning) {}

    /** The name on the command line and in results. */
    String name();

    /** The version and configuration that this library is measured with. */
    Settings settings();

    /** Starts one member, which elects a leader with the others as soon as it reaches them. */
    Member start(MemberConfig config) throws Exception;

    /**
     * Whether this library can be measured with this number of remote clients; 0 stands for requests in the leader's
     * process.
     */
    default boolean worksWith(int clients) {
        return clients == 0;
    }

    /** Whether followers serve remote clients, which {@code --spread} needs. */
    default boolean servesAtFollowers() {
        return false;
    }

    /** Whether this library implements {@link #startHost}. */
    default boolean hasGroups() {
        return false;
    }

    /** Starts a server that is configured for {@code count} groups, and has none yet. */
    default Host startHost(MemberConfig config, int count) throws Exception {
        throw new UnsupportedOperationException(name() + " has no groups");
    }

    /** The read levels that this library supports. */
    default Set<ReadLevel> reads() {
        return Set.of();
    }

    /** Options that this library's JVMs need in addition to those that all JVMs get. */
    default List<String> jvmOptions() {
        return List.of();
    }

    /** Entries that come first on the class path of this library's JVMs, such as another version of a dependency. */
    default List<String> classPath() {
        return List.of();
    }

    /** Whether this library can connect its members over TLS, with {@link MemberConfig#certificate}. */
    default boolean hasTls() {
        return false;
    }

    /**
     * Whether this library works through a TCP proxy: a member listens only on {@link MemberConfig#port}, and connects
     * to its peers at {@link MemberConfig#ports}.
     */
    default boolean worksThroughProxy() {
        return true;
    }

    /** The number of client threads that keep this library busy: one, unless submitting a request blocks. */
    default int submitters() {
        return 1;
    }

    /**
     * Finds a library on the class path, or in {@linkplain OtherBuild another build}.
     *
     * @throws UsageException if there is none with this name
     */
    static RaftLibrary named(String name) {
        if (name.contains(OtherBuild.SEPARATOR)) {
            return new OtherBuild(name);
        }
        Map<String, RaftLibrary> all = new TreeMap<>();
        for (RaftLibrary library : ServiceLoader.load(RaftLibrary.class)) {
            all.put(library.name(), library);
        }
        RaftLibrary found = RaftKitWithAdapters.parse(name).orElse(all.get(name));
        if (found == null) {
            throw new UsageException("unknown library " + name + ", expected one of " + all.keySet()
                    + "; other libraries are in raft-bench-peers.jar");
        }
        return found;
    }
}
