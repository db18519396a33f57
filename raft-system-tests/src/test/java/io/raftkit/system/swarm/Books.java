package io.raftkit.system.swarm;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * The part of the state that all releases of the simulated application have.
 *
 * @param hash covers all applied commands, and is equal on all replicas
 * @param error 1 once a command was applied wrongly. It travels in snapshots, so the simulation can tell a
 *     wrong state from a correct one
 * @param dueAt the time of the timer; 0 if none is set
 * @param lastText the text of the last command, which gives snapshots different lengths
 */
record Books(long hash, long error, long dueAt, String lastText) {
    static final Books EMPTY = new Books(0, 0, 0, "");

    static Books readFrom(DataInputStream source) throws IOException {
        return new Books(source.readLong(), source.readLong(), source.readLong(), source.readUTF());
    }

    void writeTo(DataOutputStream target) throws IOException {
        target.writeLong(hash);
        target.writeLong(error);
        target.writeLong(dueAt);
        target.writeUTF(lastText);
    }
}
