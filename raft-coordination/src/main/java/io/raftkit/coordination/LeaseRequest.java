package io.raftkit.coordination;

import io.raftkit.model.Bytes;
import java.io.DataInputStream;
import java.io.IOException;

/**
 * The command that takes a lease, or restarts its duration if the holder has it already.
 *
 * @param holder a random number that stands for this use of the lease, in any session
 * @param isExtension whether the command is refused unless this holder has the lease already
 * @param measured the {@link TimeLeft#revision} of the previous lease, if this process has seen its full duration
 *     elapse; otherwise 0
 */
record LeaseRequest(String name, long holder, long millis, boolean isExtension, long measured, String process) {
    Bytes encode() {
        return Messages.encode(Messages.TAKE_LEASE, target -> {
            target.writeUTF(name);
            target.writeLong(holder);
            target.writeLong(millis);
            target.writeBoolean(isExtension);
            target.writeLong(measured);
            target.writeUTF(process);
        });
    }

    static LeaseRequest read(DataInputStream source) throws IOException {
        return new LeaseRequest(
                source.readUTF(),
                source.readLong(),
                source.readLong(),
                source.readBoolean(),
                source.readLong(),
                source.readUTF());
    }
}
