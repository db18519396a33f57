package io.raftkit.runtime.version;

import io.raftkit.model.Bytes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The application version and the schemas that a member supports.
 *
 * @param parts the schemas of each state machine, the unnamed one first; empty if no schema is known
 */
public record Declaration(int version, List<MachineSchemas> parts) {
    /**
     * The schemas of the state machine with this name. If it is the application's first ({@code isFirst}), it also
     * matches the first of {@link #parts} if either is unnamed, because a single state machine gets a name when others
     * are added.
     */
    MachineSchemas part(String name, boolean isFirst) {
        if (isFirst
                && !parts.isEmpty()
                && (name.isEmpty() || parts.getFirst().name().isEmpty())) {
            return parts.getFirst();
        }
        return parts.stream()
                .filter(part -> part.name().equals(name))
                .findFirst()
                .orElse(MachineSchemas.UNKNOWN);
    }

    /** The schemas of the declared states. */
    public List<Bytes> states() {
        return parts.stream().map(MachineSchemas::state).toList();
    }

    void writeTo(DataOutputStream target) throws IOException {
        target.writeInt(version);
        target.writeInt(parts.size());
        for (MachineSchemas part : parts) {
            target.writeUTF(part.name());
            for (Bytes shape : List.of(part.commands(), part.state())) {
                target.writeInt(shape.length());
                shape.writeTo(target);
            }
        }
    }

    static Declaration readFrom(DataInputStream source) throws IOException {
        int version = source.readInt();
        List<MachineSchemas> parts = new ArrayList<>();
        for (int left = source.readInt(); left > 0; left--) {
            parts.add(new MachineSchemas(source.readUTF(), shape(source), shape(source)));
        }
        return new Declaration(version, List.copyOf(parts));
    }

    private static Bytes shape(DataInputStream source) throws IOException {
        int length = source.readInt();
        byte[] shape = source.readNBytes(Math.max(0, length));
        if (shape.length != length) {
            throw new IOException("the stored schema of a state machine is truncated or corrupt");
        }
        return Bytes.wrap(shape);
    }
}
