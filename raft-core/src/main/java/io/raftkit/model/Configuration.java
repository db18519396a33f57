package io.raftkit.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The members of a cluster (§6), replicated in the log and stored in snapshots.
 *
 * <p>When more than one voter changes, the cluster passes through a <em>joint</em> configuration. It also lists the
 * outgoing voters, and every decision needs a majority of the new voters and a majority of the outgoing ones (§6, diss.
 * 4.3).
 *
 * <p>Encoded form, big-endian: version byte 2; cluster id (two longs); lease in milliseconds (int); number of members
 * and number of outgoing voters (shorts); for each of both its id and address (short length, UTF-8), incarnation (two
 * longs), suffrage and priority (bytes). Unless the {@link Levels} are {@link Levels#NONE}, they follow (two ints), and
 * the version byte is 3, or from feature level 2 on, 4.
 *
 * @param clusterId tells this cluster from others with the same member names
 * @param members sorted by id, without duplicates
 * @param outgoing in a joint configuration, all voters of the old configuration; else empty
 * @param leaseMillis how long a member that has heard from its leader votes for no other server, in milliseconds. The
 *     leader may then answer reads without a round of heartbeats. 0 disables lease reads (diss. 6.4.1)
 * @param levels the cluster's active feature level and application version, which all members support
 */
public record Configuration(
        ClusterId clusterId, List<Member> members, List<Member> outgoing, int leaseMillis, Levels levels) {
    private static final byte VERSION = 2;

    /**
     * The format with the {@link Levels} appended.
     */
    private static final byte VERSION_WITH_LEVELS = 3;

    /**
     * The same layout as format 3. Servers at feature level 1 do not check the level, so a new format number is needed
     * to make them reject higher levels.
     */
    private static final byte VERSION_WITH_LATER_LEVELS = 4;

    private static final int LONGS = 16;
    private static final int MEMBER_BYTES = 2 * Short.BYTES + LONGS + 2;

    /** The maximum encoded size of the member list: ample for a large cluster, and small enough for every transport. */
    private static final int MAX_MEMBERS_BYTES = 64 << 10;

    public Configuration {
        members = sorted(members);
        outgoing = sorted(outgoing);
        if (leaseMillis < 0) {
            throw new IllegalArgumentException("leaseMillis must not be negative, but is " + leaseMillis);
        }
    }

    /** A configuration with no feature level or application version ({@link Levels#NONE}). */
    public Configuration(ClusterId clusterId, List<Member> members, List<Member> outgoing, int leaseMillis) {
        this(clusterId, members, outgoing, leaseMillis, Levels.NONE);
    }

    /** A configuration that is not joint, has lease reads disabled, and has {@link Levels#NONE}. */
    public Configuration(ClusterId clusterId, List<Member> members) {
        this(clusterId, members, List.of(), 0);
    }

    private static List<Member> sorted(List<Member> members) {
        Set<NodeId> ids = new HashSet<>();
        for (Member member : members) {
            if (!ids.add(member.id())) {
                throw new IllegalArgumentException(member.id() + " is named twice among " + members);
            }
        }
        return members.stream().sorted(Comparator.comparing(Member::id)).toList();
    }

    /** The first configuration of the cluster that these members bootstrap. */
    public static Configuration bootstrap(List<Member> members) {
        return new Configuration(ClusterId.of(members), members);
    }

    /** Whether this is a joint configuration. */
    public boolean isJoint() {
        return !outgoing.isEmpty();
    }

    /** The ids of the members whose votes and acknowledgements count, sorted. */
    public Set<NodeId> voters() {
        return votersOf(members);
    }

    /** The ids of the outgoing voters, sorted; empty unless the configuration is joint. */
    public Set<NodeId> outgoingVoters() {
        return votersOf(outgoing);
    }

    /**
     * How many more of the working voters can fail, whichever they are, so that a majority remains; -1 if they are no
     * majority. A joint configuration needs both of its majorities.
     */
    public int toleratedFailures(Set<NodeId> working) {
        int ofNew = beyondMajority(voters(), working);
        return Math.max(-1, isJoint() ? Math.min(ofNew, beyondMajority(outgoingVoters(), working)) : ofNew);
    }

    private static int beyondMajority(Set<NodeId> voters, Set<NodeId> working) {
        return (int) voters.stream().filter(working::contains).count() - (voters.size() / 2 + 1);
    }

    private static Set<NodeId> votersOf(List<Member> members) {
        Set<NodeId> ids = new TreeSet<>();
        members.stream().filter(Member::isVoter).map(Member::id).forEach(ids::add);
        return ids;
    }

    /** The member with this id. */
    public Optional<Member> member(NodeId id) {
        return find(members, id);
    }

    private static Optional<Member> find(List<Member> members, NodeId id) {
        for (Member member : members) { // not a stream: called for every message
            if (member.id().equals(id)) {
                return Optional.of(member);
            }
        }
        return Optional.empty();
    }

    /** Whether a member or outgoing voter with this id satisfies the condition. */
    private boolean isAny(NodeId id, Predicate<Member> wanted) {
        return find(members, id).filter(wanted).isPresent()
                || find(outgoing, id).filter(wanted).isPresent();
    }

    /** Whether the server is a member or an outgoing voter. */
    public boolean concerns(NodeId id) {
        return member(id).isPresent() || find(outgoing, id).isPresent();
    }

    /**
     * Whether a server with this id and incarnation is a member or an outgoing voter. A member recorded with
     * {@link Incarnation#UNKNOWN} matches any incarnation.
     */
    public boolean isOf(NodeId id, Incarnation incarnation) {
        return isAny(id, member -> member.isOf(incarnation));
    }

    /** Whether the server is a voter, new or outgoing. */
    public boolean isVoter(NodeId id) {
        return isAny(id, Member::isVoter);
    }

    /** Whether the server is a voter, new or outgoing, recorded with this incarnation or with an unknown one. */
    public boolean isVoter(NodeId id, Incarnation incarnation) {
        return isAny(id, member -> member.isVoter() && member.isOf(incarnation));
    }

    /** Whether a member or outgoing voter is recorded with exactly this incarnation. */
    public boolean names(NodeId id, Incarnation incarnation) {
        return isAny(id, member -> member.incarnation().equals(incarnation));
    }

    /** The addresses of all members and outgoing voters, without those that are invalid ({@link #objection}). */
    public List<Endpoint> endpoints() {
        Map<NodeId, Endpoint> all = new LinkedHashMap<>();
        Stream.concat(members.stream(), outgoing.stream())
                .filter(member -> Endpoint.isAddress(member.address()))
                .forEach(member -> all.putIfAbsent(member.id(), member.endpoint()));
        return List.copyOf(all.values());
    }

    /**
     * Why a leader must not append this configuration; empty if it may. A log can hold such a configuration anyway,
     * because earlier versions did not check this: it is read, and can be corrected.
     */
    public Optional<String> objection() {
        if (voters().isEmpty()) {
            return Optional.of("a cluster needs a voter");
        }
        if (sizeOf(members) > MAX_MEMBERS_BYTES) {
            return Optional.of("the " + members.size() + " members have " + sizeOf(members)
                    + " bytes, and the limit is " + MAX_MEMBERS_BYTES);
        }
        Map<Incarnation, NodeId> owners = new HashMap<>();
        for (Member member : members) {
            if (!Endpoint.isAddress(member.address())) {
                return Optional.of("the address of " + member.id() + " is invalid: '"
                        + Endpoint.printable(member.address()) + "'");
            }
            NodeId owner = owners.put(member.incarnation(), member.id());
            if (owner != null && !member.incarnation().equals(Incarnation.UNKNOWN)) {
                return Optional.of(owner + " and " + member.id() + " have the same incarnation, " + member.incarnation()
                        + ": each member needs its own data directory");
            }
        }
        return Optional.empty();
    }

    /** This configuration with {@code member} added, or replaced if there is one with the same id. */
    public Configuration with(Member member) {
        List<Member> changed = new ArrayList<>(without(member.id()).members);
        changed.add(member);
        return withMembers(changed);
    }

    /** This configuration without the member. */
    public Configuration without(NodeId id) {
        return withMembers(
                members.stream().filter(member -> !member.id().equals(id)).toList());
    }

    /** This configuration with other members. */
    public Configuration withMembers(List<Member> others) {
        return new Configuration(clusterId, others, outgoing, leaseMillis, levels);
    }

    /** This configuration with another feature level and application version. */
    public Configuration with(Levels others) {
        return new Configuration(clusterId, members, outgoing, leaseMillis, others);
    }

    /** This configuration with another {@link #leaseMillis()}. */
    public Configuration withLeaseMillis(int millis) {
        return new Configuration(clusterId, members, outgoing, millis, levels);
    }

    /**
     * The joint configuration that leads from {@code before} to this one.
     *
     * @throws IllegalStateException if a voter has another incarnation in each of the two: the new one has lost the
     *     votes and entries that the old one acknowledged
     */
    public Configuration jointWith(Configuration before) {
        List<Member> replaced = before.members.stream().filter(Member::isVoter).toList();
        for (Member voter : replaced) {
            boolean isTheSame = member(voter.id())
                    .map(member -> member.incarnation().equals(voter.incarnation()))
                    .orElse(true);
            if (!isTheSame) {
                throw new IllegalStateException(voter + " would be a voter with two incarnations");
            }
        }
        return new Configuration(clusterId, members, replaced, leaseMillis, levels);
    }

    /** The configuration that follows this joint one: without the outgoing voters. */
    public Configuration left() {
        return new Configuration(clusterId, members, List.of(), leaseMillis, levels);
    }

    /**
     * The number of voters that are in only one of the two configurations. A voter with another incarnation counts as
     * another voter.
     */
    public int votersChangedFrom(Configuration before) {
        List<Member> here = voterIncarnations(this);
        List<Member> there = voterIncarnations(before);
        long added = here.stream().filter(member -> !there.contains(member)).count();
        long removed = there.stream().filter(member -> !here.contains(member)).count();
        return Math.toIntExact(added + removed);
    }

    private static List<Member> voterIncarnations(Configuration configuration) {
        return configuration.members.stream()
                .filter(Member::isVoter)
                .map(member -> new Member(member.id(), "", member.incarnation()))
                .toList();
    }

    /** The encoded form. */
    public Bytes encode() {
        boolean hasLevels = !levels.equals(Levels.NONE);
        int size = 1 + LONGS + Integer.BYTES + 2 * Short.BYTES + sizeOf(members) + sizeOf(outgoing);
        ByteBuffer target = ByteBuffer.allocate(hasLevels ? size + 2 * Integer.BYTES : size);
        target.put(hasLevels ? versionWithLevels() : VERSION);
        put(target, clusterId.value());
        target.putInt(leaseMillis).putShort((short) members.size()).putShort((short) outgoing.size());
        members.forEach(member -> put(target, member));
        outgoing.forEach(member -> put(target, member));
        if (hasLevels) {
            target.putInt(levels.features()).putInt(levels.application());
        }
        return Bytes.wrap(target.array());
    }

    private byte versionWithLevels() {
        return levels.features() > Levels.SESSIONS ? VERSION_WITH_LATER_LEVELS : VERSION_WITH_LEVELS;
    }

    private static int sizeOf(List<Member> members) {
        return members.stream()
                .mapToInt(member -> MEMBER_BYTES + utf8(member.id().value()).length + utf8(member.address()).length)
                .sum();
    }

    /**
     * Decodes the result of {@link #encode}.
     *
     * @throws IllegalArgumentException if the bytes are not a configuration, or have an unknown format version
     */
    public static Configuration decode(Bytes encoded) {
        ByteBuffer source = encoded.asByteBuffer();
        try {
            byte version = source.get();
            if (version < VERSION || version > VERSION_WITH_LATER_LEVELS) {
                throw new IllegalArgumentException(
                        "configuration format " + version + " is unknown: another version wrote it");
            }
            ClusterId clusterId = new ClusterId(uuid(source));
            int lease = source.getInt();
            int members = Short.toUnsignedInt(source.getShort());
            int outgoing = Short.toUnsignedInt(source.getShort());
            List<Member> present = members(source, members);
            List<Member> replaced = members(source, outgoing);
            Levels levels = version == VERSION ? Levels.NONE : new Levels(source.getInt(), source.getInt());
            Configuration decoded = new Configuration(clusterId, present, replaced, lease, levels);
            if (source.hasRemaining()) {
                throw new IllegalArgumentException(source.remaining() + " bytes follow the configuration");
            }
            return decoded;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the encoded configuration is incomplete", e);
        }
    }

    private static List<Member> members(ByteBuffer source, int count) {
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            NodeId id = NodeId.of(text(source));
            String address = text(source);
            Incarnation incarnation = new Incarnation(uuid(source));
            members.add(new Member(id, address, incarnation, Suffrage.of(source.get()), source.get()));
        }
        return members;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(UTF_8);
    }

    private static void put(ByteBuffer target, Member member) {
        put(target, member.id().value());
        put(target, member.address());
        put(target, member.incarnation().value());
        target.put(member.suffrage().code()).put((byte) member.priority());
    }

    private static void put(ByteBuffer target, UUID value) {
        target.putLong(value.getMostSignificantBits()).putLong(value.getLeastSignificantBits());
    }

    private static void put(ByteBuffer target, String text) {
        byte[] encoded = utf8(text);
        target.putShort((short) encoded.length).put(encoded);
    }

    private static UUID uuid(ByteBuffer source) {
        return new UUID(source.getLong(), source.getLong());
    }

    private static String text(ByteBuffer source) {
        byte[] encoded = new byte[Short.toUnsignedInt(source.getShort())];
        source.get(encoded);
        return new String(encoded, UTF_8);
    }
}
