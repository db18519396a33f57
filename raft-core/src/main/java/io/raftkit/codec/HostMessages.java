package io.raftkit.codec;

import io.raftkit.codec.v1.BeatV1;
import io.raftkit.codec.v1.ClientAddressV1;
import io.raftkit.codec.v1.EnvelopeV1;
import io.raftkit.codec.v1.GroupGoneV1;
import io.raftkit.codec.v1.IsHostV1;
import io.raftkit.codec.v1.PlacingV1;
import io.raftkit.consensus.HostMessage;

/** Converts the messages between hosts to protobuf. {@link MessageDecoder} converts them back. */
final class HostMessages {
    private HostMessages() {}

    static MessageBody encode(HostMessage message) {
        if (message instanceof HostMessage.ClientPort port) {
            return new MessageBody.Protobuf(
                    EnvelopeV1.CLIENT_PORT_FIELD_NUMBER,
                    ClientAddressV1.newBuilder().setAddress(port.address()).build());
        }
        if (message instanceof HostMessage.IsHost) {
            return new MessageBody.Protobuf(EnvelopeV1.IS_HOST_FIELD_NUMBER, IsHostV1.getDefaultInstance());
        }
        if (message instanceof HostMessage.Leading leading) {
            return MoveMessages.encode(leading);
        }
        if (message instanceof HostMessage.MoveRequest request) {
            return MoveMessages.encode(request);
        }
        if (message instanceof HostMessage.MoveResponse response) {
            return MoveMessages.encode(response);
        }
        if (message instanceof HostMessage.Placing placing) {
            return new MessageBody.Protobuf(
                    EnvelopeV1.PLACING_FIELD_NUMBER,
                    PlacingV1.newBuilder()
                            .setContent(SharedBytes.toProtobuf(placing.content()))
                            .build());
        }
        if (message instanceof HostMessage.GroupGone) {
            return new MessageBody.Protobuf(EnvelopeV1.GROUP_GONE_FIELD_NUMBER, GroupGoneV1.getDefaultInstance());
        }
        if (message instanceof HostMessage.Beat beat) {
            return new MessageBody.Protobuf(
                    EnvelopeV1.BEAT_FIELD_NUMBER,
                    BeatV1.newBuilder()
                            .setStart(beat.start())
                            .setSentAt(beat.sentAt())
                            .setEcho(beat.echo())
                            .setSlowdown(beat.slowdown())
                            .setStarting(beat.isStarting())
                            .build());
        }
        throw new IllegalStateException("no encoding for " + message.getClass());
    }

    static HostMessage.Beat decode(BeatV1 beat) {
        return new HostMessage.Beat(
                beat.getStart(), beat.getSentAt(), beat.getEcho(), beat.getSlowdown(), beat.getStarting());
    }
}
