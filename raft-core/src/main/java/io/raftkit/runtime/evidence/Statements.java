package io.raftkit.runtime.evidence;

import io.raftkit.model.Bytes;
import io.raftkit.model.LogEntry;
import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.runtime.checksum.StateHash;
import io.raftkit.runtime.evidence.Statement.Claim;
import io.raftkit.runtime.evidence.Statement.Dispute;
import io.raftkit.runtime.evidence.Statement.FirstState;
import io.raftkit.runtime.evidence.Statement.Mismatch;
import io.raftkit.runtime.evidence.Statement.Notice;
import io.raftkit.runtime.evidence.Statement.Progress;
import io.raftkit.runtime.evidence.Statement.Reason;
import io.raftkit.runtime.evidence.Statement.Testimony;
import io.raftkit.runtime.node.Outvoting;
import io.raftkit.runtime.state.Divergence;
import io.raftkit.session.SessionRequest;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The bytes of each {@link Statement}, as {@code docs/internals/FORMATS.md} describes them. */
@SuppressWarnings("EnumOrdinal")
public final class Statements {
    private static final byte CLAIM = 1;
    private static final byte DISPUTE = 2;
    private static final byte TESTIMONY = 3;
    private static final byte NOTICE = 4;
    private static final byte FIRST_STATE = 5;

    private Statements() {}

    public static SessionRequest request(Statement statement) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        try (DataOutputStream target = new DataOutputStream(content)) {
            write(statement, target);
        } catch (IOException e) {
            throw new IllegalStateException("writing to memory failed", e);
        }
        return new SessionRequest.Compare(Bytes.wrap(content.toByteArray()));
    }

    /** The statement in an entry; null if it has none. */
    public static @Nullable Statement in(LogEntry entry) {
        if (!SessionRequest.compares(entry)) {
            return null;
        }
        try {
            return read(new DataInputStream(entry.payload().slice(1).asInputStream()));
        } catch (IOException e) {
            throw new UncheckedIOException("the statement in entry " + entry.id() + " cannot be read", e);
        }
    }

    static void write(Statement statement, DataOutputStream target) throws IOException {
        target.writeUTF(statement.member().value());
        switch (statement) {
            case Claim claim -> {
                target.writeByte(CLAIM);
                target.writeInt(claim.version());
                target.writeLong(claim.first());
                target.writeLong(claim.last());
                write(claim.checksums(), target);
            }
            case Dispute dispute -> {
                target.writeByte(DISPUTE);
                target.writeByte(dispute.reason().ordinal());
                target.writeLong(dispute.after());
                target.writeBoolean(dispute.wantsHashes());
                write(dispute.mismatch(), target);
            }
            case Testimony testimony -> {
                target.writeByte(TESTIMONY);
                target.writeLong(testimony.round());
                target.writeInt(testimony.version());
                target.writeByte(testimony.outvoting().ordinal());
                target.writeLong(testimony.copiedAt());
                target.writeLong(testimony.results());
                write(testimony.firstState(), target);
                target.writeByte(testimony.progress().ordinal());
                write(testimony.hash() == null ? Bytes.EMPTY : testimony.hash().encode(), target);
                target.writeBoolean(testimony.isRepeatable() != null);
                if (testimony.isRepeatable() != null) {
                    target.writeBoolean(testimony.isRepeatable());
                }
            }
            case Notice notice -> {
                target.writeByte(NOTICE);
                write(notice.standing(), target);
            }
            case FirstState first -> {
                target.writeByte(FIRST_STATE);
                target.writeInt(first.version());
                write(first.digest(), target);
            }
        }
    }

    static Statement read(DataInputStream source) throws IOException {
        NodeId member = NodeId.of(source.readUTF());
        byte kind = source.readByte();
        return switch (kind) {
            case CLAIM -> new Claim(member, source.readInt(), source.readLong(), source.readLong(), bytes(source));
            case DISPUTE ->
                new Dispute(
                        member,
                        Reason.values()[source.readByte()],
                        source.readLong(),
                        source.readBoolean(),
                        mismatch(source));
            case TESTIMONY ->
                new Testimony(
                        member,
                        source.readLong(),
                        source.readInt(),
                        Outvoting.values()[source.readByte()],
                        source.readLong(),
                        source.readLong(),
                        bytes(source),
                        Progress.values()[source.readByte()],
                        StateHash.decode(bytes(source)),
                        source.readBoolean() ? source.readBoolean() : null);
            case NOTICE -> new Notice(member, standing(member, source));
            case FIRST_STATE -> new FirstState(member, source.readInt(), bytes(source));
            default -> throw new IOException("unknown kind of statement: " + kind);
        };
    }

    static void write(@Nullable Mismatch mismatch, DataOutputStream target) throws IOException {
        target.writeBoolean(mismatch != null);
        if (mismatch != null) {
            target.writeUTF(mismatch.claimant().value());
            target.writeInt(mismatch.version());
            target.writeLong(mismatch.first());
            target.writeLong(mismatch.last());
        }
    }

    static @Nullable Mismatch mismatch(DataInputStream source) throws IOException {
        return source.readBoolean()
                ? new Mismatch(NodeId.of(source.readUTF()), source.readInt(), source.readLong(), source.readLong())
                : null;
    }

    private static void write(Standing standing, DataOutputStream target) throws IOException {
        Divergence found = standing.divergence();
        target.writeBoolean(found != null);
        if (found != null) {
            target.writeLong(found.difference().firstIndex());
            target.writeLong(found.difference().lastIndex());
            target.writeUTF(found.difference().description());
            target.writeByte(found.verdict().ordinal());
            target.writeShort(found.majority().size());
            for (NodeId member : found.majority()) {
                target.writeUTF(member.value());
            }
            target.writeUTF(found.evidence());
        }
        target.writeBoolean(standing.isProven());
        target.writeLong(standing.acceptedAt());
        target.writeLong(standing.asOf());
    }

    private static Standing standing(NodeId member, DataInputStream source) throws IOException {
        Divergence found = null;
        if (source.readBoolean()) {
            var difference = new ReplicaDifference(member, source.readLong(), source.readLong(), source.readUTF());
            Divergence.Verdict verdict = Divergence.Verdict.values()[source.readByte()];
            List<NodeId> majority = new ArrayList<>();
            for (int left = source.readUnsignedShort(); left > 0; left--) {
                majority.add(NodeId.of(source.readUTF()));
            }
            found = new Divergence(difference, verdict, List.copyOf(majority), source.readUTF());
        }
        return new Standing(found, source.readBoolean(), source.readLong(), source.readLong());
    }

    private static void write(Bytes bytes, DataOutputStream target) throws IOException {
        target.writeShort(bytes.length());
        bytes.writeTo(target);
    }

    private static Bytes bytes(DataInputStream source) throws IOException {
        byte[] bytes = new byte[source.readUnsignedShort()];
        source.readFully(bytes);
        return Bytes.wrap(bytes);
    }
}
