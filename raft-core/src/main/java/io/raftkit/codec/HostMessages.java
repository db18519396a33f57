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
        return switch (message) {
            case HostMessage.ClientPort port ->
                new MessageBody.Protobuf(
                        EnvelopeV1.CLIENT_PORT_FIELD_NUMBER,
                        ClientAddressV1.newBuilder().setAddress(port.address()).build());
            case HostMessage.IsHost _ ->
                new MessageBody.Protobuf(EnvelopeV1.IS_HOST_FIELD_NUMBER, IsHostV1.getDefaultInstance());
            case HostMessage.Leading leading -> MoveMessages.encode(leading);
            case HostMessage.MoveRequest request -> MoveMessages.encode(request);
            case HostMessage.MoveResponse response -> MoveMessages.encode(response);
            case HostMessage.Placing placing ->
                new MessageBody.Protobuf(
                        EnvelopeV1.PLACING_FIELD_NUMBER,
                        PlacingV1.newBuilder()
                                .setContent(SharedBytes.toProtobuf(placing.content()))
                                .build());
            case HostMessage.GroupGone _ ->
                new MessageBody.Protobuf(EnvelopeV1.GROUP_GONE_FIELD_NUMBER, GroupGoneV1.getDefaultInstance());
            case HostMessage.Beat beat ->
                new MessageBody.Protobuf(
                        EnvelopeV1.BEAT_FIELD_NUMBER,
                        BeatV1.newBuilder()
                                .setStart(beat.start())
                                .setSentAt(beat.sentAt())
                                .setEcho(beat.echo())
                                .setSlowdown(beat.slowdown())
                                .setStarting(beat.isStarting())
                                .build());
        };
    }

    static HostMessage.Beat decode(BeatV1 beat) {
        return new HostMessage.Beat(
                beat.getStart(), beat.getSentAt(), beat.getEcho(), beat.getSlowdown(), beat.getStarting());
    }
}
