package io.raftkit.runtime.version;

import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.Levels;
import io.raftkit.model.LogEntry;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.session.SessionRequest;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The version and schemas that each member has declared in the log. Part of the replicated state, and immutable.
 *
 * @param inForce the active declaration; null until one is recorded
 * @param holders the members whose declaration waits for an operator's confirmation ({@code holdVersion})
 * @param names the names of the state machines. They are stored where a node that does not record them ignores them:
 *     in the log after the confirmation of an impossible version, and in a snapshot as a declaration of no member
 * @param ofOutputs the declarations of {@link OutputSchemas}, from feature level 4 on; null if there are none. They
 *     become active by the same rules, and delay no version
 */
public record Declarations(
        @Nullable Declaration inForce,
        Map<NodeId, Declaration> members,
        Set<NodeId> holders,
        MachineNames names,
        @Nullable Declarations ofOutputs) {
    public static final Declarations NONE = new Declarations(null, Map.of(), Set.of(), MachineNames.NONE, null);

    private static final byte DECLARE = 1;
    private static final byte CONFIRM = 2;
    private static final byte DECLARE_OUTPUTS = 3;
    private static final int NO_VERSION = -1;

    /** The flags in a snapshot. */
    private static final int HAS_ACTIVE = 1;

    private static final int HAS_OUTPUTS = 2;

    /** The request by which a member replaces its declaration. */
    public static SessionRequest declaring(NodeId member, Declaration declaration, boolean isHeld) {
        return declaring(DECLARE, member, declaration, isHeld);
    }

    /** The request by which a member replaces its declaration of {@link OutputSchemas}. */
    public static SessionRequest declaringOutputs(NodeId member, Declaration declaration) {
        return declaring(DECLARE_OUTPUTS, member, declaration, false);
    }

    private static SessionRequest declaring(byte kind, NodeId member, Declaration declaration, boolean isHeld) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        try (DataOutputStream target = new DataOutputStream(content)) {
            target.writeByte(kind);
            target.writeUTF(member.value());
            declaration.writeTo(target);
            target.writeBoolean(isHeld);
        } catch (IOException e) {
            throw new IllegalStateException("writing to memory failed", e);
        }
        return new SessionRequest.Declare(Bytes.wrap(content.toByteArray()));
    }

    /**
     * The request that confirms a version for all members that wait because of {@code holdVersion}. It has no effect if
     * {@link #objectionTo} finds an objection.
     */
    public static SessionRequest confirming(int version) {
        return new SessionRequest.Declare(Bytes.wrap(ByteBuffer.allocate(1 + Integer.BYTES)
                .put(CONFIRM)
                .putInt(version)
                .array()));
    }

    /** The request that adds names of state machines. */
    public static SessionRequest naming(MachineNames names) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        try (DataOutputStream target = new DataOutputStream(content)) {
            target.writeByte(CONFIRM);
            target.writeInt(NO_VERSION);
            names.encode().writeTo(target);
        } catch (IOException e) {
            throw new IllegalStateException("writing to memory failed", e);
        }
        return new SessionRequest.Declare(Bytes.wrap(content.toByteArray()));
    }

    public Declarations outputs() {
        return ofOutputs == null ? NONE : ofOutputs;
    }

    public Declarations withoutMembers() {
        return new Declarations(
                inForce, Map.of(), Set.of(), names, ofOutputs == null ? null : ofOutputs.withoutMembers());
    }

    /** Whether any member has declared a version, now or earlier. */
    public boolean hasVersions() {
        return inForce != null || !members.isEmpty();
    }

    /** Whether an entry can change the declarations. */
    public static boolean dependOn(LogEntry entry) {
        return entry.type() == EntryType.CONFIGURATION
                || (entry.type() == EntryType.SESSION && SessionRequest.declares(entry.payload()));
    }

    /** The declarations after an entry that they {@link #dependOn}, with the configurations before and after it. */
    public Declarations after(LogEntry entry, @Nullable Configuration before, Configuration configuration) {
        if (configuration.levels().features() < Levels.SHAPES) {
            return this;
        }
        Map<NodeId, Declaration> declared = new TreeMap<>(members);
        Set<NodeId> holding = new TreeSet<>(holders);
        Map<NodeId, Declaration> outputs = new TreeMap<>(outputs().members);
        MachineNames named = names;
        if (entry.type() == EntryType.SESSION && SessionRequest.of(entry) instanceof SessionRequest.Declare request) {
            try (DataInputStream source = new DataInputStream(request.content().asInputStream())) {
                byte kind = source.readByte();
                if (kind == DECLARE) {
                    declare(source, declared, holding);
                } else if (kind == DECLARE_OUTPUTS) {
                    declare(source, outputs, new TreeSet<>());
                } else {
                    int version = source.readInt();
                    if (version == NO_VERSION && source.available() > 0) {
                        named = names.plus(MachineNames.decode(Declaration.readFrom(source)));
                    } else if (objectionTo(version, configuration).isEmpty()) {
                        holding.clear();
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException("the declaration in entry " + entry.id() + " cannot be read", e);
            }
        }
        Predicate<NodeId> isGone =
                member -> !configuration.concerns(member) || isReplaced(member, before, configuration);
        declared.keySet().removeIf(isGone);
        outputs.keySet().removeIf(isGone);
        holding.retainAll(declared.keySet());
        Declarations sent = outputs.isEmpty() && ofOutputs == null
                ? null
                : new Declarations(outputs().inForce, outputs, holding, MachineNames.NONE, null)
                        .activated(configuration);
        return new Declarations(inForce, declared, holding, named, sent).activated(configuration);
    }

    private Declarations activated(Configuration configuration) {
        return new Declarations(agreed(configuration), members, holders, names, ofOutputs);
    }

    /** Whether the member was re-added with an empty disk. It must then catch up and declare its version again. */
    private static boolean isReplaced(NodeId id, @Nullable Configuration before, Configuration now) {
        return before != null
                && now.member(id)
                        .filter(member -> !before.isOf(id, member.incarnation()))
                        .isPresent();
    }

    private static void declare(DataInputStream source, Map<NodeId, Declaration> declared, Set<NodeId> holding)
            throws IOException {
        NodeId member = NodeId.of(source.readUTF());
        Declaration declaration = Declaration.readFrom(source);
        boolean isNew = !declaration.equals(declared.put(member, declaration));
        if (!source.readBoolean()) {
            holding.remove(member);
        } else if (isNew) { // a late duplicate must not undo a confirmation
            holding.add(member);
        }
    }

    /**
     * The active declaration, which changes once all members that run the active version agree on its schemas. The very
     * first needs only a majority: it changes no behaviour, and a cluster with an absent member still gets schema
     * checks.
     */
    private @Nullable Declaration agreed(Configuration configuration) {
        int version = configuration.levels().application();
        List<Declaration> candidates = members.values().stream()
                .filter(each -> each.version() == version)
                .distinct()
                .toList();
        boolean isHeld = holders.stream().map(members::get).anyMatch(each -> each != null && candidates.contains(each));
        if (candidates.size() == 1
                && !isHeld
                && lacking(each -> each.version() >= version, configuration).isEmpty()) {
            return candidates.get(0);
        }
        return inForce != null
                ? inForce
                : candidates.stream()
                        .filter(each -> hasMajority(each, configuration))
                        .findFirst()
                        .orElse(null);
    }

    /** Whether a majority of the voters has made this declaration. */
    boolean hasMajority(Declaration declaration, Configuration configuration) {
        Set<NodeId> voters = configuration.voters();
        return voters.stream().map(members::get).filter(declaration::equals).count() > voters.size() / 2;
    }

    /** The members that have no declaration that satisfies {@code wanted}. */
    public List<NodeId> lacking(Predicate<Declaration> wanted, Configuration configuration) {
        return Stream.concat(configuration.members().stream(), configuration.outgoing().stream())
                .map(Member::id)
                .distinct()
                .filter(id ->
                        Optional.ofNullable(members.get(id)).filter(wanted).isEmpty())
                .toList();
    }

    /** Why a version cannot be confirmed; empty if it can. */
    public Optional<String> objectionTo(int version, Configuration configuration) {
        List<NodeId> others = lacking(each -> each.version() == version, configuration);
        if (!others.isEmpty()) {
            return Optional.of("the members " + others + " have not declared it. Start each with that version, and"
                    + " wait until it is ready");
        }
        return Set.copyOf(members.values()).size() == 1
                ? Optional.empty()
                : Optional.of("the members have different commands or states under the same"
                        + " applicationVersion. Deploy one build");
    }

    /** Writes each distinct declaration once: members mostly have the same. */
    public void writeTo(DataOutputStream target) throws IOException {
        List<Declaration> distinct = Stream.concat(Stream.ofNullable(inForce), members.values().stream())
                .distinct()
                .collect(Collectors.toCollection(ArrayList::new));
        if (!names.equals(MachineNames.NONE)) {
            distinct.add(names.encode());
        }
        target.writeInt(distinct.size());
        for (Declaration declaration : distinct) {
            declaration.writeTo(target);
        }
        target.writeByte((inForce == null ? 0 : HAS_ACTIVE) | (ofOutputs == null ? 0 : HAS_OUTPUTS));
        target.writeInt(members.size());
        for (Map.Entry<NodeId, Declaration> member : members.entrySet()) {
            target.writeUTF(member.getKey().value());
            target.writeInt(distinct.indexOf(member.getValue()));
            target.writeBoolean(holders.contains(member.getKey()));
        }
        if (ofOutputs != null) {
            ofOutputs.writeTo(target);
        }
    }

    public static Declarations readFrom(DataInputStream source) throws IOException {
        List<Declaration> distinct = new ArrayList<>();
        for (int left = source.readInt(); left > 0; left--) {
            distinct.add(Declaration.readFrom(source));
        }
        try {
            int flags = source.readByte();
            Declaration inForce = (flags & HAS_ACTIVE) != 0 ? distinct.get(0) : null;
            Map<NodeId, Declaration> members = new TreeMap<>();
            Set<NodeId> holders = new TreeSet<>();
            for (int left = source.readInt(); left > 0; left--) {
                NodeId member = NodeId.of(source.readUTF());
                members.put(member, distinct.get(source.readInt()));
                if (source.readBoolean()) {
                    holders.add(member);
                }
            }
            MachineNames names = distinct.stream()
                    .filter(each -> each.version() < 0)
                    .map(MachineNames::decode)
                    .reduce(MachineNames.NONE, MachineNames::plus);
            return new Declarations(
                    inForce, members, holders, names, (flags & HAS_OUTPUTS) != 0 ? readFrom(source) : null);
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new IOException("the snapshot is damaged: its versions cannot be read", e);
        }
    }
}
