package io.raftkit.runtime.version;

import io.raftkit.model.Bytes;

/**
 * The encoded schemas of one state machine; empty where a type cannot describe itself.
 *
 * @param name empty for a state machine that does not share its log
 */
public record MachineSchemas(String name, Bytes commands, Bytes state) {
    static final MachineSchemas UNKNOWN = new MachineSchemas("", Bytes.EMPTY, Bytes.EMPTY);
}
